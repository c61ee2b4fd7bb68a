package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HostAndPort;
import io.paceline.validation.Arguments;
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

  /** A builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_RecursorConfig.Builder()
        .servers(List.of())
        .timeout(Duration.ofSeconds(2))
        .strategy(Strategy.SEQUENTIAL);
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The upstream resolvers. */
  public abstract List<String> servers();

  /** The timeout for each resolver. */
  public abstract Duration timeout();

  /** The order in which the resolvers are tried. */
  public abstract Strategy strategy();

  /** {@link #build} checks the values. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * At most 8 IP addresses or host names, each with an optional port: {@code 10.0.0.1} or {@code
     * [::1]:5353} (Consul: {@code recursors}). A name is looked up again while it is in use.
     * Default: none.
     */
    public abstract Builder servers(List<String> value);

    /** Positive; raising it delays failover (Consul: {@code recursor_timeout}). Default: 2 s. */
    public abstract Builder timeout(Duration value);

    /** Consul's {@code recursor_strategy}. Default: sequential. */
    public abstract Builder strategy(Strategy value);

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException naming the invalid setting and its rule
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
