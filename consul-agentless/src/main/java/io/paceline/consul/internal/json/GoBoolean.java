package io.paceline.consul.internal.json;

import java.util.Optional;

/** Parses booleans as Go's {@code strconv.ParseBool} does, and therefore the Consul API. */
public final class GoBoolean {
  private GoBoolean() {}

  /** Parses a boolean. The result is empty if the text is invalid. */
  public static Optional<Boolean> parse(String text) {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> Optional.of(true);
      case "0", "f", "F", "false", "FALSE", "False" -> Optional.of(false);
      default -> Optional.empty();
    };
  }
}
