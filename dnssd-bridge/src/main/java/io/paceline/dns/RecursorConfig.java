package io.paceline.dns;

import io.paceline.validation.Arguments;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The upstream resolvers for names outside the server's zones. Without any, such queries are
 * refused. Every client of this server can use them, so restrict non-loopback access with a
 * firewall. Immutable.
 */
public final class RecursorConfig {
  /** The order in which recursors are tried. */
  public enum Strategy {
    /** In the configured order. */
    SEQUENTIAL,
    /** In random order. */
    RANDOM
  }

  private static final int SERVERS_MAX = 8;

  private record Values(List<InetSocketAddress> servers, Duration timeout, Strategy strategy) {}

  private final Values values;

  private RecursorConfig(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.servers = values.servers();
    builder.timeout = values.timeout();
    builder.strategy = values.strategy();
    return builder;
  }

  /** The upstream resolvers. */
  public List<InetSocketAddress> servers() {
    return values.servers();
  }

  /** The timeout for each resolver. */
  public Duration timeout() {
    return values.timeout();
  }

  /** The order in which the resolvers are tried. */
  public Strategy strategy() {
    return values.strategy();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RecursorConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "RecursorConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private List<InetSocketAddress> servers = List.of();
    private Duration timeout = Duration.ofSeconds(2);
    private Strategy strategy = Strategy.SEQUENTIAL;

    private Builder() {}

    /** At most 8 resolved addresses with ports (Consul: {@code recursors}). Default: none. */
    public Builder servers(List<InetSocketAddress> value) {
      Arguments.require(
          value.size() <= SERVERS_MAX, "recursors", value.size(), "be at most " + SERVERS_MAX);
      for (InetSocketAddress server : value) {
        Arguments.require(
            !server.isUnresolved() && server.getPort() != 0,
            "recursor",
            server,
            "be an address and port");
      }
      servers = List.copyOf(value);
      return this;
    }

    /** Positive; raising it delays failover (Consul: {@code recursor_timeout}). Default: 2 s. */
    public Builder timeout(Duration value) {
      Arguments.require(
          value.compareTo(Duration.ZERO) > 0, "recursor timeout", value, "be positive");
      timeout = value;
      return this;
    }

    /** Consul's {@code recursor_strategy}. Default: sequential. */
    public Builder strategy(Strategy value) {
      strategy = Objects.requireNonNull(value, "strategy");
      return this;
    }

    /** The immutable settings. */
    public RecursorConfig build() {
      return new RecursorConfig(new Values(servers, timeout, strategy));
    }
  }
}
