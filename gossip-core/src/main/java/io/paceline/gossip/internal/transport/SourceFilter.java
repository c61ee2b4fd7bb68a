package io.paceline.gossip.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Predicate;

/** Drops traffic from addresses that are not allowed, before it is parsed. Thread-safe. */
record SourceFilter(Predicate<InetAddress> allowed, Faults faults) {
  private static final String NOT_ALLOWED = "its address is not in this node's allow-list";

  /**
   * Returns whether a source address is allowed, recording a fault for the given traffic type if it
   * is not.
   */
  boolean allows(String traffic, InetSocketAddress source) {
    boolean allows = allowed.test(source.getAddress());
    if (!allows) {
      faults.count(
          traffic + " refused: source not allowed",
          source,
          NOT_ALLOWED,
          "if it belongs to this cluster, add it to 'allow'");
    }
    return allows;
  }
}
