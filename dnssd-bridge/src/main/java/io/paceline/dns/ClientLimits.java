package io.paceline.dns;

import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The limits on TCP connections and on the rate of UDP responses. Immutable.
 *
 * <p>Response rate limiting (RRL) mitigates reflection attacks with forged source addresses. It
 * does not apply over TCP, or to clients with a private address or a valid cookie.
 */
public final class ClientLimits {
  /** The memory that a client can hold by not reading its responses. */
  private static final int CONNECTION_BYTES = 256 << 10;

  private record Values(
      int responsesPerSecond,
      int slip,
      Duration idleTimeout,
      int connectionsMax,
      Optional<Integer> connectionsPerAddressMax) {}

  private final Values values;

  private ClientLimits(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.responsesPerSecond = values.responsesPerSecond();
    builder.slip = values.slip();
    builder.idleTimeout = values.idleTimeout();
    builder.connectionsMax = values.connectionsMax();
    builder.connectionsPerAddressMax = values.connectionsPerAddressMax();
    return builder;
  }

  /** The rate limit per event loop for one network: a /24 of IPv4 or a /56 of IPv6. */
  public int responsesPerSecond() {
    return values.responsesPerSecond();
  }

  /** Beyond the rate limit, every n-th response is truncated and the others are dropped. */
  public int slip() {
    return values.slip();
  }

  /**
   * A TCP connection is closed after this time without a complete query or progress in reading a
   * response (RFC 7766 section 6.2.3).
   */
  public Duration idleTimeout() {
    return values.idleTimeout();
  }

  /** The total limit of TCP connections; further ones are closed immediately. */
  public int connectionsMax() {
    return values.connectionsMax();
  }

  /** The limit of TCP connections per client address. */
  public int connectionsPerAddressMax() {
    return values.connectionsPerAddressMax().orElse(Math.max(1, connectionsMax() / 4));
  }

  boolean isRateLimited() {
    return responsesPerSecond() < Integer.MAX_VALUE;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClientLimits that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "ClientLimits");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private int responsesPerSecond = 1_000;
    private int slip = 1;
    private Duration idleTimeout = Duration.ofSeconds(10);
    private int connectionsMax =
        (int) Math.max(64, Math.min(4_096, Runtime.getRuntime().maxMemory() / CONNECTION_BYTES));
    private Optional<Integer> connectionsPerAddressMax = Optional.empty();

    private Builder() {}

    /**
     * The rate limit, positive; {@link Integer#MAX_VALUE} disables it. Lowering it sends busy
     * clients without cookies to TCP. Default: 1,000.
     */
    public Builder responsesPerSecond(int value) {
      responsesPerSecond = Arguments.positive("responses per second", value);
      return this;
    }

    /**
     * BIND's {@code slip}: 0 drops all excess responses, n truncates every n-th. Default: 1, so
     * real clients retry over TCP, and a victim receives no more bytes than the attacker sends.
     */
    public Builder slip(int value) {
      Arguments.require(value >= 0, "slip", value, "not be negative");
      slip = value;
      return this;
    }

    /** The idle timeout of TCP connections, 1 ms to 1 h. Default: 10 s. */
    public Builder idleTimeout(Duration value) {
      Arguments.require(
          value.compareTo(Duration.ofHours(1)) <= 0 && value.compareTo(Duration.ofMillis(1)) >= 0,
          "TCP idle timeout",
          value,
          "be 1 ms to 1 h");
      idleTimeout = value;
      return this;
    }

    /** Positive. Default: one connection for each 256 KiB of heap, from 64 to 4,096. */
    public Builder connectionsMax(int value) {
      connectionsMax = Arguments.positive("TCP connections", value);
      return this;
    }

    /** Positive. Default: a quarter of {@link #connectionsMax}. */
    public Builder connectionsPerAddressMax(int value) {
      connectionsPerAddressMax =
          Optional.of(Arguments.positive("TCP connections per address", value));
      return this;
    }

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException if the limit per address exceeds the total limit
     */
    public ClientLimits build() {
      int perAddress = connectionsPerAddressMax.orElse(1);
      Arguments.require(
          perAddress <= connectionsMax,
          "TCP connections per address",
          perAddress,
          "not exceed the total limit (" + connectionsMax + ")");
      return new ClientLimits(
          new Values(
              responsesPerSecond, slip, idleTimeout, connectionsMax, connectionsPerAddressMax));
    }
  }
}
