package io.paceline.consul.internal.client;

import java.time.Duration;

/**
 * How long a server may hold this client's blocking queries (Consul: {@code wait}).
 *
 * <p>The wait starts at the configured value, and shrinks if a proxy times requests out earlier. A
 * proxy's timeout is recognized when two consecutive queries are terminated after a similar time.
 * The wait then becomes 80 % of that time, but at least 10 s. Queries that fail simultaneously do
 * not count, because their server may have gone down. Two outages can look like a proxy's timeout,
 * so the configured wait is tried again after 10 minutes, and then ever less often.
 *
 * <p>The caller supplies the time. This class is confined to the driver thread.
 */
final class BlockingWait {
  private static final long WAIT_MIN_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long PROXY_TIMEOUT_MIN_NANOS = Duration.ofSeconds(5).toNanos();

  private final long configuredNanos;

  private final CircuitBreaker longWaits =
      new CircuitBreaker(Duration.ofMinutes(10), Duration.ofDays(1));
  private long belowProxyTimeoutNanos;

  /** How long the last failed query had been held, or 0 if no proxy timeout is suspected. */
  private long failedAfterNanos;

  private long failedAt;

  BlockingWait(Duration configured) {
    this.configuredNanos = configured.toNanos();
  }

  Duration get(long nowNanos) {
    return Duration.ofNanos(longWaits.allows(nowNanos) ? configuredNanos : belowProxyTimeoutNanos);
  }

  /**
   * Records a response. If it took longer than the last failed query, that failure was not a proxy
   * timeout.
   */
  void onResponse(long sentAt, long nowNanos) {
    if (nowNanos - sentAt > failedAfterNanos) {
      failedAfterNanos = 0;
    }
  }

  /** Records that a query has failed before its deadline. */
  void onEarlyFailure(long sentAt, long nowNanos) {
    long tookNanos = nowNanos - sentAt;
    if (tookNanos < PROXY_TIMEOUT_MIN_NANOS) {
      return;
    }
    if (Math.abs(tookNanos - failedAfterNanos) >= failedAfterNanos / 5) {
      failedAfterNanos = tookNanos;
      failedAt = nowNanos;
    } else if (sentAt - failedAt >= 0) {
      belowProxyTimeoutNanos =
          Math.min(get(nowNanos).toNanos(), Math.max(tookNanos / 5 * 4, WAIT_MIN_NANOS));
      longWaits.onFailure(nowNanos);
    }
  }
}
