package io.paceline.catalog.internal.registry;

/**
 * A check's timers, in a form that survives a restart (rule R7). They run on the monotonic clock;
 * the wall clock is only used to measure downtime.
 *
 * @param epochMillis the wall-clock time when the timers were read
 * @param validMillis the time until the result expires; negative if it already has
 * @param criticalMillis how long the check has been critical; negative while it waits for its first
 *     result, and meaningless for other statuses
 */
public record CheckTimes(long epochMillis, long validMillis, long criticalMillis) {
  /** The largest backward clock adjustment that is tolerated. */
  private static final long MAX_CORRECTION_MILLIS = 1_000;

  /**
   * Advances the timers to the given time. If the clock was set back, the downtime is unknown, so
   * the result expires but the deregistration timer does not advance.
   */
  CheckTimes at(long nowMillis) {
    long passed = nowMillis - epochMillis;
    return passed < -MAX_CORRECTION_MILLIS
        ? new CheckTimes(nowMillis, Math.min(validMillis, 0), criticalMillis)
        : new CheckTimes(nowMillis, validMillis - passed, criticalMillis + passed);
  }
}
