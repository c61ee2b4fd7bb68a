package io.paceline.catalog.registry;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HealthStatus;

/** The result of one run of a check. */
@AutoValue
public abstract class CheckResult {

  /** A passing result without output. */
  public static final CheckResult PASSING = of(HealthStatus.PASSING, "");

  CheckResult() {}

  /** A result with this status and {@link #output()}. */
  public static CheckResult of(HealthStatus status, String output) {
    return new AutoValue_CheckResult(status, output);
  }

  /** The status. */
  public abstract HealthStatus status();

  /**
   * Human-readable text. It is truncated to 512 bytes and replicated to every peer, so it must not
   * contain secrets.
   */
  public abstract String output();

  /** A passing result with this output. */
  public static CheckResult passing(String output) {
    return of(HealthStatus.PASSING, output);
  }

  /** A warning result: the service works but needs attention. */
  public static CheckResult warning(String output) {
    return of(HealthStatus.WARNING, output);
  }

  /** A critical result: the service does not work. */
  public static CheckResult critical(String output) {
    return of(HealthStatus.CRITICAL, output);
  }
}
