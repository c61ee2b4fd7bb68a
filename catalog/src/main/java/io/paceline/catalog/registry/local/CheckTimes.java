package io.paceline.catalog.registry.local;

/**
 * The running times of a check in a form that survives a restart (rule R7). A process measures them
 * with its monotonic clock. The wall clock only measures the time between two processes.
 *
 * @param epochMillis the wall clock when the two times were taken
 * @param validMillis how much longer the result counts; negative if it ended so long ago
 * @param criticalMillis how long the check has been critical; meaningless for another status
 */
public record CheckTimes(long epochMillis, long validMillis, long criticalMillis) {
  /** A clock that was corrected by less than this is still trusted. */
  private static final long CORRECTION_MILLIS_MAX = 1_000;

  /**
   * Returns the times at a later moment. If the clock was set back, the downtime is unknown: the
   * result no longer counts, but no deregistration comes closer.
   */
  CheckTimes at(long nowMillis) {
    long passed = nowMillis - epochMillis;
    return passed < -CORRECTION_MILLIS_MAX
        ? new CheckTimes(nowMillis, Math.min(validMillis, 0), criticalMillis)
        : new CheckTimes(nowMillis, validMillis - passed, criticalMillis + passed);
  }
}
