package io.paceline.sidecar.cli;

import io.paceline.http.json.GoDuration;
import java.time.Duration;

/** An option's value that is a {@link GoDuration}: {@code 500ms}, {@code 30s}, {@code 1h30m}. */
final class TimeValue {
  private TimeValue() {}

  /**
   * The time.
   *
   * @param option named in the message if it cannot be read
   * @throws IllegalArgumentException if it cannot be read, or is negative
   */
  static Duration parse(String option, String text) {
    if (text.startsWith("-")) {
      throw new IllegalArgumentException(option + " (" + text + ") must be >= 0s");
    }
    return GoDuration.parse(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    option + " must be a time like 30s or 5m, not \"" + text + "\""));
  }
}
