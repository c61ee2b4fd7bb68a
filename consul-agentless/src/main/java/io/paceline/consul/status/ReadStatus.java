package io.paceline.consul.status;

import com.google.auto.value.AutoValue;
import java.time.Duration;
import java.util.Optional;

/** How stale the view of a service may be. */
@AutoValue
public abstract class ReadStatus {
  ReadStatus() {}

  /** A value from its parts. */
  public static ReadStatus of(
      boolean known, Duration age, boolean stale, Optional<String> problem) {
    return new AutoValue_ReadStatus(known, age, stale, problem);
  }

  /** Whether any response has arrived; until then the view is empty. */
  public abstract boolean known();

  /**
   * The time since the last response plus the server's lag at that time. Without changes it grows
   * to about a minute, the duration of a blocking query.
   */
  public abstract Duration age();

  /**
   * Whether {@code maxStale} is exceeded, because the servers are unreachable or have no contact
   * with a leader.
   */
  public abstract boolean stale();

  /** The error of the last attempt, if it failed. */
  public abstract Optional<String> problem();
}
