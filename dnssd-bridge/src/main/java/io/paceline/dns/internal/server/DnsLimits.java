package io.paceline.dns.internal.server;

import io.paceline.catalog.internal.footprint.HeapSize;
import io.paceline.common.internal.memory.HeapShare;
import java.time.Duration;

/**
 * The limits of a unicast server, which users cannot change. Immutable.
 *
 * @param eventLoops the number of threads. UDP is multithreaded only with epoll and a port below
 *     32768
 * @param recursorTimeout how long to wait for an upstream resolver
 * @param idleTimeout how long a TCP connection may stay open without progress (RFC 7766 section
 *     6.2.3)
 * @param maxConnections the maximum number of TCP connections. A single client address may use up
 *     to a quarter of them
 */
public record DnsLimits(
    int eventLoops, Duration recursorTimeout, Duration idleTimeout, int maxConnections) {
  /** The limits that suit this process's processors and heap. */
  public static final DnsLimits DEFAULT =
      new DnsLimits(
          Math.min(4, Runtime.getRuntime().availableProcessors()),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          connectionsThatFit());

  private static int connectionsThatFit() {
    long connections = HeapShare.DNS_CONNECTIONS.bytes() / HeapSize.DNS_CONNECTION;
    return Math.clamp(connections, 64, 4_096);
  }

  /** Returns how long after the start of a lookup responses still wait for optional addresses. */
  Duration additionalTimeout() {
    return recursorTimeout.dividedBy(10);
  }

  public DnsLimits withEventLoops(int value) {
    return new DnsLimits(value, recursorTimeout, idleTimeout, maxConnections);
  }

  public DnsLimits withRecursorTimeout(Duration value) {
    return new DnsLimits(eventLoops, value, idleTimeout, maxConnections);
  }

  public DnsLimits withIdleTimeout(Duration value) {
    return new DnsLimits(eventLoops, recursorTimeout, value, maxConnections);
  }

  public DnsLimits withMaxConnections(int value) {
    return new DnsLimits(eventLoops, recursorTimeout, idleTimeout, value);
  }
}
