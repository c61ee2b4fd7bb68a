package io.paceline.consul.internal.json;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses Go-style durations such as {@code 1m30s}, as used by the Consul API and the command line.
 */
public final class GoDuration {
  private static final int LENGTH_MAX = 32;
  private static final Pattern PART = Pattern.compile("\\G(\\d{1,9})(?:\\.(\\d{1,3}))?(ms|s|m|h)");

  private GoDuration() {}

  /** Parses a duration. The result is empty if the text is invalid or negative. */
  public static Optional<Duration> parse(String text) {
    if (text.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    Matcher part = PART.matcher(text);
    Duration sum = Duration.ZERO;
    int end = 0;
    while (text.length() <= LENGTH_MAX && part.find()) {
      sum = sum.plus(duration(part));
      end = part.end();
    }
    return end == 0 || end < text.length() ? Optional.empty() : Optional.of(sum);
  }

  /**
   * Formats a duration as Go does, such as {@code 1m30s} or {@code 500ms}. Zero becomes an empty
   * string.
   */
  public static String text(Duration duration) {
    if (duration.isZero()) {
      return "";
    }
    if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
      return decimal(duration.toNanos(), 1_000_000) + "ms";
    }
    long nanos = duration.minusMinutes(duration.toMinutes()).toNanos();
    String hours = duration.toHours() > 0 ? duration.toHours() + "h" : "";
    String minutes = duration.toMinutes() > 0 ? duration.toMinutesPart() + "m" : "";
    return hours + minutes + decimal(nanos, 1_000_000_000) + "s";
  }

  private static String decimal(long nanos, long unit) {
    return BigDecimal.valueOf(nanos)
        .divide(BigDecimal.valueOf(unit))
        .stripTrailingZeros()
        .toPlainString();
  }

  private static Duration duration(Matcher part) {
    Duration unit =
        switch (part.group(3)) {
          case "h" -> Duration.ofHours(1);
          case "m" -> Duration.ofMinutes(1);
          case "s" -> Duration.ofSeconds(1);
          default -> Duration.ofMillis(1);
        };
    Duration whole = unit.multipliedBy(Long.parseLong(part.group(1)));
    String fraction = part.group(2);
    if (fraction == null) {
      return whole;
    }
    long thousandths = Long.parseLong((fraction + "00").substring(0, 3));
    return whole.plus(unit.multipliedBy(thousandths).dividedBy(1_000));
  }
}
