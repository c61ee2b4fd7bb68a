package io.paceline.catalog.selection;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The load of one instance as seen by one caller: calls in flight and latency. The latency estimate
 * rises immediately and decays slowly (peak EWMA), so a stalling instance is avoided after its
 * first slow response. Safe for use by many threads.
 */
final class Load {
  /** How fast old observations lose their weight. */
  private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A failure counts as this much latency, or else an instance that fails at once would look like
   * the fastest and draw all calls.
   */
  private static final double FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The cost of a recent failure: more than any latency, since a service may need over a second.
   */
  private static final double RECENT_FAILURE_COST = TimeUnit.DAYS.toNanos(365);

  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final AtomicInteger underWay = new AtomicInteger();

  // Written together under the lock, read without: a mix is a slightly wrong estimate.
  private volatile double latencyNanos;
  private volatile long observedNanos;
  private volatile long failuresInARow;

  void begin() {
    underWay.incrementAndGet();
  }

  synchronized void end(long nowNanos, long tookNanos, boolean succeeded) {
    underWay.decrementAndGet();
    double sample = succeeded ? (double) tookNanos : Math.max((double) tookNanos, FAILURE_NANOS);
    double weight = weightOfThePast(nowNanos);
    double average = latencyNanos * weight + sample * (1 - weight);
    latencyNanos = latencyNanos == 0 ? sample : Math.max(sample, average);
    failuresInARow = succeeded ? 0 : recentFailures(nowNanos) + 1;
    observedNanos = nowNanos;
  }

  double cost(long nowNanos) {
    int calls = underWay.get();
    if (latencyNanos == 0) {
      return calls * FAILURE_NANOS; // latency unknown: measure it with one call, not a burst
    }
    return (calls + 1) * latencyNanos * weightOfThePast(nowNanos)
        + recentFailures(nowNanos) * RECENT_FAILURE_COST;
  }

  private long recentFailures(long nowNanos) {
    return nowNanos - observedNanos < RECENT_NANOS ? failuresInARow : 0;
  }

  private double weightOfThePast(long nowNanos) {
    return Math.exp(-Math.max(0, nowNanos - observedNanos) / DECAY_NANOS);
  }
}
