package io.paceline.benchmarks.faults;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member event in an agent's log.
 *
 * @param atNanos when the line was read, on the monotonic clock
 * @param observer the agent that logged the event
 * @param subject the member that the event is about
 * @param type what happened to it
 */
record MemberEvent(long atNanos, String observer, String subject, Type type) {
  private static final Pattern LINE = Pattern.compile("member-(\\w+)(?: \\(forced\\))?: (\\S+)");

  enum Type {
    JOIN,
    UPDATE,
    FAILED,
    LEAVE,
    REAP;

    boolean isUp() {
      return this == JOIN || this == UPDATE;
    }
  }

  /** Parses a log line. Returns empty if the line is not a member event. */
  static Optional<MemberEvent> read(long atNanos, String observer, String line) {
    Matcher matcher = LINE.matcher(line);
    if (!matcher.find()) {
      return Optional.empty();
    }
    String type = matcher.group(1).toUpperCase(Locale.ROOT);
    for (Type known : Type.values()) {
      if (known.name().equals(type)) {
        return Optional.of(new MemberEvent(atNanos, observer, matcher.group(2), known));
      }
    }
    // Other event types, such as suspicions, are ignored.
    return Optional.empty();
  }
}
