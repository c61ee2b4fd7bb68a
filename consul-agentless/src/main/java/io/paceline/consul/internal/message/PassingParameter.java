package io.paceline.consul.internal.message;

import io.paceline.consul.internal.json.GoBoolean;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The {@code ?passing} parameter of a health read. Without a value, it means true. */
public final class PassingParameter {
  private PassingParameter() {}

  /** Returns whether a query asks only for passing instances, or empty if its value is invalid. */
  public static Optional<Boolean> parse(Map<String, List<String>> query) {
    String text = query.getOrDefault("passing", List.of()).stream().findFirst().orElse("false");
    return text.isEmpty() ? Optional.of(true) : GoBoolean.parse(text);
  }
}
