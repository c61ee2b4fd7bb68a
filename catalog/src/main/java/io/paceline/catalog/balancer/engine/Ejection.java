package io.paceline.catalog.balancer.engine;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Tracks whether a caller has ejected an instance (Envoy: outlier detection; Finagle: failure
 * accrual). Not thread-safe.
 *
 * <p>Ejection is only for an instance that does not work at all. A degraded or overloaded instance
 * must stay in rotation, or the others would be overloaded too. An instance is therefore ejected
 * only if its failure streak is far longer than any streak that an instance of the service has
 * recently recovered from.
 */
final class Ejection {
  /** The number of consecutive failures that eject an instance of an otherwise healthy service. */
  private static final int FAILURES_MIN = 5;

  /**
   * The factor by which a failure streak must exceed the longest harmless streak to cause an
   * ejection.
   */
  private static final int RUN_MARGIN = 4;

  private static final long NANOS_MIN = SECONDS.toNanos(5);

  /** The longest ejection, chosen so that a recovered instance regains its share within 30 s. */
  private static final long NANOS_MAX = SECONDS.toNanos(20);

  /** The effect of an outcome on the ejection. */
  enum Change {
    NONE,
    EJECTED,
    /** An ejected instance has served a new call. */
    RETURNED,
    /** An instance that seemed to hang has responded. */
    RESUMED
  }

  private final ServiceBaseline baseline;
  private long failuresInARow;
  private long sinceNanos;
  private long lengthNanos; // 0 if the instance has worked since the last ejection

  Ejection(ServiceBaseline baseline) {
    this.baseline = baseline;
  }

  /** Returns the time until the ejection ends, or 0 if the instance is not ejected. */
  long leftNanos(long nowNanos) {
    return lengthNanos == 0 ? 0 : Math.max(0, lengthNanos - (nowNanos - sinceNanos));
  }

  /** Ends an ejection early, without resetting the backoff. */
  void readmit(long nowNanos) {
    sinceNanos = nowNanos - lengthNanos;
  }

  /** Records a success. An ejected instance can still get calls if all instances are ejected. */
  Change onWorking(long nowNanos) {
    boolean wasEjected = leftNanos(nowNanos) > 0;
    if (failuresInARow > 0 && lengthNanos == 0) {
      baseline.addHarmlessRun(failuresInARow);
    }
    failuresInARow = 0;
    lengthNanos = 0;
    return wasEjected ? Change.RETURNED : Change.NONE;
  }

  /**
   * Records a failed call to an instance that responds. Ejections stay short in this case, because
   * the instance may only be overloaded, and because a trial call fails fast.
   *
   * @param outstanding the number of other in-flight calls, which a busy instance may still
   *     complete
   */
  Change onError(int outstanding, long nowNanos) {
    if (++failuresInARow < failuresNeeded() + outstanding) {
      return Change.NONE;
    }
    // After readmission, a single error ejects the instance again, unless it or the service is
    // busy.
    failuresInARow = FAILURES_MIN;
    return eject(NANOS_MIN, nowNanos);
  }

  /** Records a call during which the instance was unresponsive. This counts as five failures. */
  Change onSilence(long nowNanos) {
    failuresInARow += FAILURES_MIN;
    return failuresInARow >= failuresNeeded() ? onUnreachable(nowNanos) : Change.NONE;
  }

  /** Ejects the instance for twice as long as the last time. */
  Change onUnreachable(long nowNanos) {
    return eject(Math.max(NANOS_MIN, Math.min(2 * lengthNanos, NANOS_MAX)), nowNanos);
  }

  private long failuresNeeded() {
    return FAILURES_MIN + RUN_MARGIN * baseline.longestHarmlessRun();
  }

  private Change eject(long nanos, long nowNanos) {
    if (leftNanos(nowNanos) > 0) {
      return Change.NONE;
    }
    sinceNanos = nowNanos;
    lengthNanos = nanos;
    return Change.EJECTED;
  }
}
