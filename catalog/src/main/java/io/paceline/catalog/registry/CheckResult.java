package io.paceline.catalog.registry;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HealthStatus;
import io.paceline.common.internal.validation.DisplayText;

/** The result of running a health check once. */
@AutoValue
public abstract class CheckResult {

  /** A passing result without output. */
  public static final CheckResult PASSING = of(HealthStatus.PASSING, "");

  CheckResult() {}

  /** Returns a result with the given status and {@link #output()}. */
  public static CheckResult of(HealthStatus status, String output) {
    return new AutoValue_CheckResult(status, output);
  }

  /** Returns the status. */
  public abstract HealthStatus status();

  /**
   * Returns the human-readable output. It is truncated to 512 bytes and replicated to every peer,
   * so it must not contain secrets.
   */
  public abstract String output();

  /** Returns a passing result with the given output. */
  public static CheckResult passing(String output) {
    return of(HealthStatus.PASSING, output);
  }

  /** Returns a warning result, which means that the service works but needs attention. */
  public static CheckResult warning(String output) {
    return of(HealthStatus.WARNING, output);
  }

  /** Returns a critical result, which means that the service is not working. */
  public static CheckResult critical(String output) {
    return of(HealthStatus.CRITICAL, output);
  }

  /** Returns the status and the beginning of the output, on one line. */
  @Override
  public final String toString() {
    return status().text() + (output().isEmpty() ? "" : ": " + DisplayText.excerpt(output()));
  }
}
