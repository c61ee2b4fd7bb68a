package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.Arguments;
import java.time.Duration;
import java.util.List;

/**
 * The upstream resolvers for names outside the server's zones. Without any, such queries are
 * refused. Every client of this server can use them, so restrict non-loopback access with a
 * firewall. Immutable.
 */
@AutoValue
public abstract class RecursorConfig {
  /** The order in which recursors are tried. */
  public enum Strategy {
    /** In the configured order. */
    SEQUENTIAL,
    /** In random order. */
    RANDOM
  }

  /** The port of a resolver whose address has none. */
  public static final int DEFAULT_PORT = 53;

  private static final int SERVERS_MAX = 8;

  RecursorConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_RecursorConfig.Builder()
        .servers(List.of())
        .timeout(Duration.ofSeconds(2))
        .strategy(Strategy.SEQUENTIAL);
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the upstream resolvers. */
  public abstract List<String> servers();

  /** Returns the timeout for each resolver. */
  public abstract Duration timeout();

  /** Returns the order in which the resolvers are tried. */
  public abstract Strategy strategy();

  /**
   * A builder for {@link RecursorConfig}. Values are validated by {@link #build}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets up to 8 upstream resolvers (Consul: {@code recursors}). Each is an IP address or a host
     * name with an optional port, such as {@code 10.0.0.1} or {@code [::1]:5353}. A name is
     * resolved again periodically while it is in use. Default: none.
     */
    public abstract Builder servers(List<String> value);

    /**
     * Sets the timeout for each resolver (Consul: {@code recursor_timeout}). It must be positive; a
     * longer one delays failover. Default: 2 s.
     */
    public abstract Builder timeout(Duration value);

    /**
     * Sets the order in which resolvers are tried (Consul: {@code recursor_strategy}). Default:
     * sequential.
     */
    public abstract Builder strategy(Strategy value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public RecursorConfig build() {
      RecursorConfig config = servers(List.copyOf(servers())).autoBuild();
      int count = config.servers().size();
      Arguments.require(count <= SERVERS_MAX, "recursors", count, "be at most " + SERVERS_MAX);
      config.servers().forEach(server -> HostAndPort.parse(server, DEFAULT_PORT));
      Arguments.positive("recursor timeout", config.timeout());
      return config;
    }

    abstract RecursorConfig autoBuild();

    abstract List<String> servers();
  }
}
