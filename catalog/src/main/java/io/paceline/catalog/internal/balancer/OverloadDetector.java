package io.paceline.catalog.internal.balancer;

/**
 * Detects on the client side that a service is overloaded. As in CoDel, it assumes a standing queue
 * only when even the fastest calls are late, so one slow instance or a few long calls do not count
 * as overload.
 *
 * <p>Only one thread at a time may report calls. Any thread may read the result.
 */
final class OverloadDetector {
  /**
   * The fraction of the timeout after which a call counts as late. It leaves headroom because
   * latency is a lagging signal: the queue may have grown since the call began.
   */
  private static final double TIMEOUT_SHARE = 1.0 / 3;

  /**
   * To count as late, a call must also be this many times slower than usual. This avoids false
   * positives when the timeout is tight.
   */
  private static final double SLOWDOWN = 3;

  /**
   * The number of consecutive late successes that signal overload. One timely call resets the
   * count.
   */
  private static final int LATE_CALLS = 5;

  /**
   * Limits how fast the baseline latency can rise. Doubling takes this many units of {@linkplain
   * ServiceBaseline#age age}, which is at least 10 minutes.
   */
  private static final double DOUBLING_AGE = 60;

  private double timeoutNanos = Double.POSITIVE_INFINITY;
  private double usualNanos = Double.POSITIVE_INFINITY;
  private double usualAtAge;
  private volatile int lateInARow;

  boolean isOverloaded() {
    return lateInARow == LATE_CALLS;
  }

  /**
   * Estimates the client's timeout from the duration of an unanswered call. The chooser has no
   * access to the configured value.
   */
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
      // This call outlasted the estimated timeout, so the earlier failure was not a timeout.
      timeoutNanos = Double.POSITIVE_INFINITY;
    }
    boolean isLate = durationNanos > Math.max(TIMEOUT_SHARE * timeoutNanos, SLOWDOWN * usualNanos);
    lateInARow = isLate ? Math.min(lateInARow + 1, LATE_CALLS) : 0;
  }
}
