package io.paceline.catalog.internal.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.util.Optional;

/**
 * Tracks a check's current status and output. The status changes only when a streak of results
 * reaches the success or failure threshold. The output is taken from the latest run with the
 * current status. This class does not depend on time.
 */
final class CheckState {
  private final HealthCheck check;

  private CheckReport report;

  /**
   * The number of consecutive results that differ from the current status: positive if they are
   * worse, negative if they are better.
   */
  private int run;

  /** Creates the state with the given initial result. */
  CheckState(HealthCheck check, CheckReport last) {
    this.check = check;
    this.report = last;
  }

  /**
   * Returns the initial result for a check that has not run yet.
   *
   * @param before the last result of the check being replaced, if any
   */
  static CheckReport first(HealthCheck check, Optional<CheckReport> before) {
    return CheckReport.builder(
            check.id(), before.map(CheckReport::status).orElse(check.initialStatus()))
        .name(check.name())
        .type(check.type())
        .notes(check.notes())
        .output(before.map(CheckReport::output).orElse(""))
        .build();
  }

  HealthStatus status() {
    return report.status();
  }

  /**
   * Applies the result of a run.
   *
   * @return whether the status or the output changed
   */
  boolean on(CheckResult result) {
    int order = result.status().compareTo(status());
    if (order == 0) {
      return set(result);
    }
    boolean worse = order > 0;
    run = worse == run > 0 ? run : 0;
    run += worse ? 1 : -1;
    int needed = worse ? check.failuresBeforeCritical() : check.successesBeforePassing();
    if (Math.abs(run) >= needed) {
      return set(result);
    }
    return run >= check.failuresBeforeWarning() && publish(CheckResult.warning(result.output()));
  }

  /** Applies a result regardless of thresholds, and returns whether anything changed. */
  boolean set(CheckResult result) {
    run = 0;
    return publish(result);
  }

  private boolean publish(CheckResult result) {
    CheckReport before = report;
    report = before.toBuilder().status(result.status()).output(result.output()).build();
    return !report.equals(before);
  }

  CheckReport record() {
    return report;
  }
}
