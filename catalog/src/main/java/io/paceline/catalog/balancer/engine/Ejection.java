package io.paceline.catalog.balancer.engine;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Whether one caller has ejected one instance (Envoy: outlier detection; Finagle: failure accrual).
 * Not thread-safe.
 *
 * <p>Ejection is only for an instance that does not work at all. One that works badly, for example
 * because it is overloaded, must stay: without it the others would be overloaded too. So failures
 * eject only if there are far more in a row than any instance of the service has recently had, and
 * then recovered from.
 */
final class Ejection {
  /** The failures in a row that eject an instance of a service that otherwise has none. */
  private static final int FAILURES_MIN = 5;

  /**
   * How much longer than the longest harmless run of failures a run must be to eject an instance,
   * as a factor.
   */
  private static final int RUN_MARGIN = 4;

  private static final long NANOS_MIN = SECONDS.toNanos(5);

  /** Short enough that an instance has its share again within 30 s of its recovery. */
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

  /** Returns the time until the instance returns; 0 if it is not ejected. */
  long leftNanos(long nowNanos) {
    return lengthNanos == 0 ? 0 : Math.max(0, lengthNanos - (nowNanos - sinceNanos));
  }

  /** Ends an ejection early. The next one is as long as it would have been. */
  void readmit(long nowNanos) {
    sinceNanos = nowNanos - lengthNanos;
  }

  /** Notes that the instance works. An ejected one is called while all instances are ejected. */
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
   * Notes a failed call to an instance that responds. Its ejections stay short, because it may only
   * be overloaded, and because a call that tests it does not have to wait.
   *
   * @param outstanding its other calls. A busy instance rejects new calls before it completes these
   */
  Change onError(int outstanding, long nowNanos) {
    if (++failuresInARow < failuresNeeded() + outstanding) {
      return Change.NONE;
    }
    // When it returns, one more error ejects it again only if neither it nor the service is busy.
    failuresInARow = FAILURES_MIN;
    return eject(NANOS_MIN, nowNanos);
  }

  /** Notes a call during which the instance responded to nothing. That counts as five failures. */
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
