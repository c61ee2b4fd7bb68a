package io.paceline.common.validation;

import static java.util.Objects.requireNonNull;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Argument checks for builders and value types. They return the value to store, or throw {@link
 * IllegalArgumentException}.
 */
public final class Arguments {

  private Arguments() {}

  /** Throws an exception that states the setting, value and rule if {@code valid} is false. */
  public static void require(boolean valid, String what, Object value, String rule) {
    if (!valid) {
      throw new IllegalArgumentException(what + " (" + DisplayText.of(value) + ") must " + rule);
    }
  }

  /** Requires a duration above 0. */
  public static Duration positive(String what, Duration value) {
    require(!value.isNegative() && !value.isZero(), what, value, "be positive");
    return value;
  }

  /** Requires a number from 0 to 65535. */
  public static int uint16(String what, int value) {
    if (value < 0 || value > 65_535) {
      throw new IllegalArgumentException(what + " (" + value + ") must be 0 to 65535");
    }
    return value;
  }

  /** Requires an address whose host name has been resolved. */
  public static InetSocketAddress resolved(String what, InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          what + " (" + address.getHostString() + ") cannot be resolved");
    }
    return address;
  }

  /** Returns the text, or an empty optional if the text is empty. */
  public static Optional<String> unlessEmpty(String what, String text) {
    return requireNonNull(text, what).isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** Requires a duration of 0 or more. */
  public static Duration notNegative(String what, Duration value) {
    require(!value.isNegative(), what, value, "not be negative");
    return value;
  }

  /**
   * Truncates a time to the precision of the wire format, so that a replica equals its original.
   */
  public static Instant epochMillis(String what, Instant time) {
    try {
      return Instant.ofEpochMilli(time.toEpochMilli());
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          what + " (" + time + ") must fit 64 bits of milliseconds", e);
    }
  }
}
