package io.paceline.gossip.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Predicate;

/**
 * Drops traffic from addresses that are not allowed, before it is parsed. Thread-safe.
 *
 * @param explanation tells the operator why traffic is dropped, and what to do about it
 */
public record SourceFilter(Predicate<InetAddress> allowed, String explanation) {
  /** Returns a filter that allows the addresses of an allow-list. */
  public static SourceFilter of(Predicate<InetAddress> allowList) {
    return new SourceFilter(
        allowList,
        "its address is not in this node's allow-list; if it belongs to this cluster, add it to"
            + " 'allow'");
  }

  /** Returns a filter that allows no address. */
  public static SourceFilter none(String explanation) {
    return new SourceFilter(_ -> false, explanation);
  }

  /**
   * Returns whether a source address is allowed, recording a fault for the given traffic type if it
   * is not.
   */
  boolean allows(String traffic, InetSocketAddress source, Faults faults) {
    boolean allows = allowed.test(source.getAddress());
    if (!allows) {
      faults.count(traffic + " refused: source not allowed", source, "", explanation);
    }
    return allows;
  }
}
