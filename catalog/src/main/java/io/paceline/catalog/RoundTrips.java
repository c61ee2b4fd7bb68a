package io.paceline.catalog;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Estimates of the round trip from the caller to nodes, for instance by network coordinates. Must
 * be thread-safe if its user is shared between threads.
 */
@FunctionalInterface
public interface RoundTrips {
  /** Has no estimate for any node. */
  RoundTrips UNKNOWN = node -> Double.NaN;

  /** The round trip to this node in seconds; {@link Double#NaN} if unknown. */
  double seconds(String node);

  /**
   * Orders by ascending round trip with unknown nodes last, like Consul's {@code near}. Use the
   * comparator for one sort only: it caches each estimate, because estimates may change during the
   * sort.
   */
  default Comparator<ServiceEntry> nearestFirst() {
    return nearestFirst(entry -> entry.node().name());
  }

  /** Like {@link #nearestFirst()}, for any value that belongs to a node. */
  default <T> Comparator<T> nearestFirst(Function<? super T, String> nodeName) {
    Map<String, Double> asked = new HashMap<>();
    // NaN is the greatest number in Double's order
    return Comparator.comparingDouble(
        value -> asked.computeIfAbsent(nodeName.apply(value), this::seconds));
  }
}
