package io.paceline.consul.client;

import java.time.Duration;

/**
 * How long a server may hold the blocking queries of a client. It starts as configured, and shrinks
 * if a proxy ends requests earlier: when two queries fail one after the other after a similar time,
 * it becomes 0.8 of that time, but not less than 10 s. Queries that fail together prove nothing,
 * because their server may have gone down.
 *
 * <p>Time is a parameter. It belongs to the driver's thread.
 */
final class BlockingWait {
  private static final long WAIT_MIN_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long CUT_MIN_NANOS = Duration.ofSeconds(5).toNanos();

  private long waitNanos;

  /** How long the last query that failed had been held; 0 if that was no timeout of a proxy. */
  private long cutNanos;

  private long cutAt;

  BlockingWait(Duration configured) {
    this.waitNanos = configured.toNanos();
  }

  Duration get() {
    return Duration.ofNanos(waitNanos);
  }

  /** Records a response. One that took longer than the last cut shows that it was no timeout. */
  void onResponse(long askedAt, long nowNanos) {
    if (nowNanos - askedAt > cutNanos) {
      cutNanos = 0;
    }
  }

  /** Records that a query has failed before its deadline. */
  void onCut(long askedAt, long nowNanos) {
    long tookNanos = nowNanos - askedAt;
    if (tookNanos < CUT_MIN_NANOS) {
      return;
    }
    if (Math.abs(tookNanos - cutNanos) >= cutNanos / 5) {
      cutNanos = tookNanos;
      cutAt = nowNanos;
    } else if (askedAt - cutAt >= 0) {
      waitNanos = Math.min(waitNanos, Math.max(tookNanos / 5 * 4, WAIT_MIN_NANOS));
    }
  }
}
