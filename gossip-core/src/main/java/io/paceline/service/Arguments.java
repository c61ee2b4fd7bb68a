package io.paceline.service;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The argument checks of this package's values. Each returns the value to store. */
final class Arguments {
  private static final int NAME_BYTES_MAX = 255;

  private Arguments() {}

  static int uint16(String what, int value) {
    if (value < 0 || value > 65_535) {
      throw new IllegalArgumentException(what + " (" + value + ") must be 0 to 65535");
    }
    return value;
  }

  static String name(String what, String name) {
    int bytes = Bytes.utf8(requireNonNull(name, what)).size();
    if (bytes == 0 || bytes > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          what + " must have 1 to " + NAME_BYTES_MAX + " bytes, has " + bytes);
    }
    for (int i = 0; i < name.length(); i++) {
      if (Character.isISOControl(name.charAt(i))) {
        throw new IllegalArgumentException(what + " must not contain control characters");
      }
    }
    return name;
  }

  static Optional<String> unlessEmpty(String what, String text) {
    return requireNonNull(text, what).isEmpty() ? Optional.empty() : Optional.of(text);
  }

  static Duration notNegative(String what, Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException(what + " (" + value + ") must not be negative");
    }
    return value;
  }

  /** Truncates to the precision of the wire format, so that a replica equals its original. */
  static Instant epochMillis(String what, Instant time) {
    try {
      return Instant.ofEpochMilli(time.toEpochMilli());
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          what + " (" + time + ") must fit 64 bits of milliseconds", e);
    }
  }
}
