package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.memory.HeapShare;
import io.paceline.common.validation.Arguments;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The limits on TCP connections and on the rate of UDP responses. Immutable.
 *
 * <p>Response rate limiting (RRL) mitigates reflection attacks with forged source addresses. It
 * does not apply over TCP, or to clients with a private address or a valid cookie.
 */
@AutoValue
public abstract class ClientLimits {

  ClientLimits() {}

  /** Returns a builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_ClientLimits.Builder()
        .responsesPerSecond(1_000)
        .slip(1)
        .idleTimeout(Duration.ofSeconds(10))
        .connectionsMax(connectionsForHeap());
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the rate limit per event loop for one network: a /24 of IPv4 or a /56 of IPv6. */
  public abstract int responsesPerSecond();

  /**
   * Returns n, where every n-th response beyond the rate limit is truncated and the others are
   * dropped.
   */
  public abstract int slip();

  /**
   * Returns how long a TCP connection stays open without a complete query or progress in reading a
   * response (RFC 7766 section 6.2.3).
   */
  public abstract Duration idleTimeout();

  /**
   * Returns the limit on all TCP connections. At the limit, a new one replaces the one that has
   * been idle longest.
   */
  public abstract int connectionsMax();

  /** Returns the limit of TCP connections per client address. */
  public int connectionsPerAddressMax() {
    return configuredPerAddressMax().orElse(Math.max(1, connectionsMax() / 4));
  }

  abstract OptionalInt configuredPerAddressMax();

  private static int connectionsForHeap() {
    return (int)
        Math.max(64, Math.min(4_096, HeapShare.DNS_CONNECTIONS.bytes() / HeapSize.DNS_CONNECTION));
  }

  private static void requireValid(Duration idleTimeout, int connectionsMax) {
    Arguments.require(
        idleTimeout.compareTo(Duration.ofHours(1)) <= 0
            && idleTimeout.compareTo(Duration.ofMillis(1)) >= 0,
        "TCP idle timeout",
        idleTimeout,
        "be 1 ms to 1 h");
    Arguments.positive("TCP connections", connectionsMax);
  }

  /**
   * A builder for {@link ClientLimits}. Values are validated by {@link #build}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the rate limit, which must be positive; {@link Integer#MAX_VALUE} disables it. Lowering
     * it sends busy clients without cookies to TCP. Default: 1,000.
     */
    public abstract Builder responsesPerSecond(int value);

    /**
     * Sets BIND's {@code slip}: 0 drops all excess responses, n truncates every n-th. Default: 1,
     * so real clients retry over TCP, and a victim receives no more bytes than the attacker sends.
     */
    public abstract Builder slip(int value);

    /** Sets the idle timeout of TCP connections, from 1 ms to 1 h. Default: 10 s. */
    public abstract Builder idleTimeout(Duration value);

    /**
     * Sets the limit on all TCP connections, which must be positive. Default: one connection for
     * each 256 KiB of heap, from 64 to 4,096.
     */
    public abstract Builder connectionsMax(int value);

    /**
     * Sets the limit on the connections of one client address, which must be positive. Default: a
     * quarter of {@link #connectionsMax}.
     */
    public Builder connectionsPerAddressMax(int value) {
      return configuredPerAddressMax(value);
    }

    abstract Builder configuredPerAddressMax(int value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException naming the invalid setting and its rule
     */
    public ClientLimits build() {
      ClientLimits limits = autoBuild();
      Arguments.positive("responses per second", limits.responsesPerSecond());
      Arguments.require(limits.slip() >= 0, "slip", limits.slip(), "not be negative");
      requireValid(limits.idleTimeout(), limits.connectionsMax());
      int perAddress = limits.connectionsPerAddressMax();
      Arguments.positive("TCP connections per address", perAddress);
      Arguments.require(
          perAddress <= limits.connectionsMax(),
          "TCP connections per address",
          perAddress,
          "not exceed the total limit (" + limits.connectionsMax() + ")");
      return limits;
    }

    abstract ClientLimits autoBuild();
  }
}
