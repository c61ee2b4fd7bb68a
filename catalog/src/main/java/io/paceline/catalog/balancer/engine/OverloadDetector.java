package io.paceline.catalog.balancer.engine;

/**
 * Tells whether a service is overloaded, as one caller sees it: no instance has room for the calls
 * of another one. As in CoDel, the sign of a standing queue is that even the quickest calls are
 * late, so one slow instance or a few long calls are no overload.
 *
 * <p>One thread at a time may report calls. Any thread may ask for the result.
 */
final class OverloadDetector {
  /**
   * A late call takes more than this share of the timeout. It shows the queue as it was when the
   * call began, so the rest of the timeout is the margin for a queue that has grown since.
   */
  private static final double TIMEOUT_SHARE = 1.0 / 3;

  /** A late call also takes this many times as long as usual, because a timeout may be tight. */
  private static final double SLOWDOWN = 3;

  /** The late successes in a row that begin an overload. One in time ends it. */
  private static final int LATE_CALLS = 5;

  /**
   * The usual duration needs this {@linkplain ServiceBaseline#age age} to double: at least 10
   * minutes.
   */
  private static final double DOUBLING_AGE = 60;

  private double timeoutNanos = Double.POSITIVE_INFINITY;
  private double usualNanos = Double.POSITIVE_INFINITY;
  private double usualAtAge;
  private volatile int lateInARow;

  boolean isOverloaded() {
    return lateInARow == LATE_CALLS;
  }

  /** Learns the caller's timeout, which is a setting of its client and not of the chooser. */
  void onNoResponse(long durationNanos) {
    timeoutNanos = (double) durationNanos;
  }

  /**
   * Notes a successful call.
   *
   * @param meanNanos the recent mean duration. The usual one follows it down at once, but up so
   *     slowly that a growing queue does not become usual
   */
  void onSuccess(long durationNanos, double meanNanos, double age) {
    usualNanos = Math.min(meanNanos, usualNanos * Math.pow(2, (age - usualAtAge) / DOUBLING_AGE));
    usualAtAge = age;
    if (durationNanos > timeoutNanos) {
      timeoutNanos = Double.POSITIVE_INFINITY; // it was a broken connection, and no timeout
    }
    boolean isLate = durationNanos > Math.max(TIMEOUT_SHARE * timeoutNanos, SLOWDOWN * usualNanos);
    lateInARow = isLate ? Math.min(lateInARow + 1, LATE_CALLS) : 0;
  }
}
