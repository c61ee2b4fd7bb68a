package io.paceline.catalog.balancer.engine;

/**
 * Detects, from one caller's view, that a service is overloaded and has no spare capacity. As in
 * CoDel, a standing queue shows up as even the fastest calls being late, so one slow instance or a
 * few long calls do not count as overload.
 *
 * <p>One thread at a time may report calls. Any thread may ask for the result.
 */
final class OverloadDetector {
  /**
   * The fraction of the timeout after which a call is late. Latency reflects the queue when the
   * call began, so the rest of the timeout leaves headroom for a growing queue.
   */
  private static final double TIMEOUT_SHARE = 1.0 / 3;

  /** A late call must also be this many times slower than usual, in case the timeout is tight. */
  private static final double SLOWDOWN = 3;

  /**
   * The number of consecutive late successes that signal overload. One timely call resets the
   * count.
   */
  private static final int LATE_CALLS = 5;

  /**
   * The {@linkplain ServiceBaseline#age age} over which the usual duration can double, which is at
   * least 10 minutes.
   */
  private static final double DOUBLING_AGE = 60;

  private double timeoutNanos = Double.POSITIVE_INFINITY;
  private double usualNanos = Double.POSITIVE_INFINITY;
  private double usualAtAge;
  private volatile int lateInARow;

  boolean isOverloaded() {
    return lateInARow == LATE_CALLS;
  }

  /** Infers the client's timeout from a failed call, because the chooser cannot read it. */
  void onNoResponse(long durationNanos) {
    timeoutNanos = (double) durationNanos;
  }

  /**
   * Records a successful call.
   *
   * @param meanNanos the recent mean duration. The baseline drops to it immediately but rises
   *     slowly, so that a growing queue does not become the norm
   */
  void onSuccess(long durationNanos, double meanNanos, double age) {
    usualNanos = Math.min(meanNanos, usualNanos * Math.pow(2, (age - usualAtAge) / DOUBLING_AGE));
    usualAtAge = age;
    if (durationNanos > timeoutNanos) {
      timeoutNanos = Double.POSITIVE_INFINITY; // the failure was not a timeout
    }
    boolean isLate = durationNanos > Math.max(TIMEOUT_SHARE * timeoutNanos, SLOWDOWN * usualNanos);
    lateInARow = isLate ? Math.min(lateInARow + 1, LATE_CALLS) : 0;
  }
}
