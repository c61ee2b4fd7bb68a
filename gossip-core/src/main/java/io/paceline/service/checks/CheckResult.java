package io.paceline.service.checks;

import io.paceline.service.HealthStatus;

/**
 * The result of one run of a check.
 *
 * @param output human-readable text; it is truncated to 512 bytes and replicated to every peer, so
 *     it must not contain secrets
 */
public record CheckResult(HealthStatus status, String output) {
  /** A passing result without output. */
  public static final CheckResult PASSING = new CheckResult(HealthStatus.PASSING, "");

  /** A passing result with this output. */
  public static CheckResult passing(String output) {
    return new CheckResult(HealthStatus.PASSING, output);
  }

  /** A warning result: the service works but needs attention. */
  public static CheckResult warning(String output) {
    return new CheckResult(HealthStatus.WARNING, output);
  }

  /** A critical result: the service does not work. */
  public static CheckResult critical(String output) {
    return new CheckResult(HealthStatus.CRITICAL, output);
  }
}
