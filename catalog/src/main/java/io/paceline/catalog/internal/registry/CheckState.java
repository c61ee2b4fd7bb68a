package io.paceline.catalog.internal.registry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import java.util.Optional;

/**
 * Tracks a check's current status and output. The status changes only when a streak of results
 * reaches the success or failure threshold. As in Consul, a warning is a success, because the
 * service is overloaded but works. The output is taken from the latest run with the current status.
 * This class does not depend on time.
 */
final class CheckState {
  private final HealthCheck check;

  private CheckReport report;

  // The current streak, counted up to its threshold. At least one of the two is 0.
  private int successes;
  private int failures;

  /** Creates the state with the given initial result. */
  CheckState(HealthCheck check, CheckReport last) {
    this.check = check;
    this.report = last;
    this.successes = last.status() == HealthStatus.PASSING ? check.successesBeforePassing() : 0;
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
    if (result.status() != HealthStatus.CRITICAL) {
      failures = 0;
      successes = Math.min(successes + 1, check.successesBeforePassing());
      return (successes == check.successesBeforePassing() || result.status() == status())
          && publish(result);
    }
    successes = 0;
    failures = Math.min(failures + 1, check.failuresBeforeCritical());
    if (failures == check.failuresBeforeCritical() || status() == HealthStatus.CRITICAL) {
      return publish(result);
    }
    return failures >= check.failuresBeforeWarning()
        && publish(CheckResult.warning(result.output()));
  }

  /** Applies a result regardless of thresholds, and returns whether anything changed. */
  boolean set(CheckResult result) {
    failures = 0;
    successes = result.status() == HealthStatus.CRITICAL ? 0 : check.successesBeforePassing();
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
