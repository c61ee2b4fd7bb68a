package io.paceline.catalog.registry;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HealthStatus;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The result of one run of a check. */
public final class CheckResult {

  /** A passing result without output. */
  public static final CheckResult PASSING = new CheckResult(HealthStatus.PASSING, "");

  private final HealthStatus status;
  private final String output;

  private CheckResult(HealthStatus status, String output) {
    this.status = requireNonNull(status, "status");
    this.output = requireNonNull(output, "output");
  }

  /** A result with this status and {@link #output()}. */
  public static CheckResult of(HealthStatus status, String output) {
    return new CheckResult(status, output);
  }

  /** The status. */
  public HealthStatus status() {
    return status;
  }

  /**
   * Human-readable text. It is truncated to 512 bytes and replicated to every peer, so it must not
   * contain secrets.
   */
  public String output() {
    return output;
  }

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

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CheckResult that && status == that.status && output.equals(that.output);
  }

  @Override
  public int hashCode() {
    return Objects.hash(status, output);
  }

  @Override
  public String toString() {
    return "CheckResult[status=%s, output=%s]".formatted(status, output);
  }
}
