package io.paceline.catalog.internal.source;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Estimates the round-trip time from the caller to each node, for example from network coordinates.
 * An implementation must be thread-safe if the object that uses it is shared between threads.
 */
@FunctionalInterface
public interface RoundTrips {
  /** An instance that has no estimate for any node. */
  RoundTrips UNKNOWN = _ -> Double.NaN;

  /**
   * Returns the round-trip time to the given node in seconds, or {@link Double#NaN} if it is
   * unknown.
   */
  double seconds(String node);

  /**
   * Returns a comparator that orders by ascending round-trip time with unknown nodes last, like
   * Consul's {@code near}. It caches the estimates so that they cannot change mid-sort, so create a
   * new comparator for each sort.
   */
  default <T> Comparator<T> nearestFirst(Function<? super T, String> nodeName) {
    Map<String, Double> asked = new HashMap<>();
    // NaN sorts last, which puts nodes without an estimate at the end.
    return Comparator.comparingDouble(
        value -> asked.computeIfAbsent(nodeName.apply(value), this::seconds));
  }
}
