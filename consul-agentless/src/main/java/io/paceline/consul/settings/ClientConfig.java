package io.paceline.consul.settings;

import com.google.auto.value.AutoValue;
import io.paceline.common.tls.PemTls;
import io.paceline.consul.config.ConsulConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * Connection settings for the Consul servers. Immutable; {@code toString} omits the token's secret.
 */
@AutoValue
public abstract class ClientConfig {
  /** The maximum number of blocking catalog queries that a process keeps open. */
  public static final int WATCHES_MAX = 64;

  ClientConfig() {}

  /** Returns the default configuration for the given servers. */
  public static ClientConfig of(String... servers) {
    return builder(servers).build();
  }

  /**
   * Loads the files named in the configuration. They are reloaded whenever they change.
   *
   * @throws IOException if a file is unreadable or invalid
   */
  public static ClientConfig load(ConsulConfig given) throws IOException {
    boolean hasFiles = given.caFile().isPresent() || given.certFile().isPresent();
    Builder config = builder(given.servers(), hasFiles || given.tlsServerName().isPresent());
    given.maxWatches().ifPresent(config::maxWatches);
    given.tlsServerName().ifPresent(config::tlsServerName);
    given.token().map(ConsulToken::of).ifPresent(config::token);
    if (given.tokenFile().isPresent()) {
      config.token(ConsulToken.ofFile(given.tokenFile().get()));
    }
    Path ca = given.caFile().orElse(null);
    if (given.certFile().isPresent()) {
      config.tls(
          PemTls.mutual(ca, given.certFile().get(), given.keyFile().orElseThrow()).context());
    } else if (ca != null) {
      config.tls(PemTls.client(ca).context());
    }
    return config.build();
  }

  /**
   * Returns a builder for the given servers.
   *
   * @param tls whether TLS is configured, in which case addresses without a scheme default to HTTPS
   */
  public static Builder builder(List<String> servers, boolean tls) {
    List<ConsulAddress> parsed =
        servers.stream().map(text -> ConsulAddress.parse(text, tls)).distinct().toList();
    if (tls && !parsed.isEmpty() && parsed.stream().noneMatch(ConsulAddress::tls)) {
      throw new IllegalArgumentException(
          "TLS is configured, but every address begins with http://");
    }
    return builder().servers(parsed);
  }

  /**
   * Returns a builder for the given servers, with the default settings.
   *
   * @throws IllegalArgumentException if {@link ConsulAddress#parse} rejects an address
   */
  public static Builder builder(String... servers) {
    return new AutoValue_ClientConfig.Builder()
        .servers(Stream.of(servers).map(ConsulAddress::parse).distinct().toList())
        .token(ConsulToken.NONE)
        .connectTimeout(Duration.ofSeconds(2))
        .requestTimeout(Duration.ofSeconds(10))
        .blockingQueryWait(Duration.ofMinutes(5))
        .bodyBytesMax(32 << 20);
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** Returns the configured servers. */
  public abstract List<ConsulAddress> servers();

  /** See {@link Builder#token}. */
  public abstract ConsulToken token();

  /** See {@link Builder#tls}. */
  public abstract Optional<SSLContext> tls();

  /** See {@link Builder#tlsServerName}. */
  public abstract Optional<String> tlsServerName();

  /** See {@link Builder#maxWatches}. */
  public abstract Optional<Integer> maxWatches();

  /** See {@link Builder#connectTimeout}. */
  public abstract Duration connectTimeout();

  /** See {@link Builder#requestTimeout}. */
  public abstract Duration requestTimeout();

  /** See {@link Builder#blockingQueryWait}. */
  public abstract Duration blockingQueryWait();

  /** See {@link Builder#bodyBytesMax}. */
  public abstract int bodyBytesMax();

  /**
   * Returns the local IP address used to reach the servers. May block on name resolution, but sends
   * nothing to the servers.
   *
   * @throws IOException if there is no route to any server
   */
  public final String sourceAddress() throws IOException {
    IOException failure =
        new IOException("could not find this host's address: no route to any of " + servers());
    for (ConsulAddress server : servers()) {
      try (DatagramSocket socket = new DatagramSocket()) {
        // Connecting a UDP socket makes the OS pick a route without sending anything.
        socket.connect(new InetSocketAddress(server.host(), server.port()));
        return socket.getLocalAddress().getHostAddress();
      } catch (IOException | UncheckedIOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /** A builder for {@link ClientConfig}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder servers(List<ConsulAddress> value);

    /**
     * Sets the ACL token for this process's own requests. It is sent in a header. To rotate it, see
     * {@link ConsulToken#following}. Default: none.
     */
    public abstract Builder token(ConsulToken value);

    /**
     * Sets the trusted CAs and the client certificate for {@code https} addresses. Host names are
     * always verified. Default: the JVM's default context.
     */
    public abstract Builder tls(SSLContext value);

    /**
     * Sets the name to expect in server certificates, such as {@code server.dc1.consul} for
     * certificates generated by {@code consul tls cert create}. Default: each server's host.
     */
    public abstract Builder tlsServerName(String value);

    /** See {@link ConsulConfig.Builder#maxWatches}. */
    public abstract Builder maxWatches(int value);

    // Only tests change the next four settings.

    /** Sets the timeout for opening a connection or leasing one from the pool. Default: 2 s. */
    public abstract Builder connectTimeout(Duration value);

    /**
     * Sets the overall timeout for a non-blocking request. A server holds a write for up to 7 s
     * while waiting for a leader, so a shorter timeout can abort writes that would have succeeded.
     * Default: 10 s.
     */
    public abstract Builder requestTimeout(Duration value);

    /**
     * Sets how long a server holds a blocking query (Consul: {@code wait}), up to 10 min. The
     * catalog automatically shortens the wait if a proxy cuts requests off sooner. Default: 5 min,
     * as in Consul.
     */
    public abstract Builder blockingQueryWait(Duration value);

    /**
     * Sets the maximum size of a buffered response. A response with 1,000 instances takes about 2
     * MB. Default: 32 MiB.
     */
    public abstract Builder bodyBytesMax(int value);

    abstract ClientConfig autoBuild();

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public ClientConfig build() {
      ClientConfig config = autoBuild();
      if (config.servers().isEmpty()) {
        throw new IllegalArgumentException("at least one Consul server is needed");
      }
      if (config.maxWatches().filter(count -> count < 0 || count > WATCHES_MAX).isPresent()) {
        throw new IllegalArgumentException(
            "the maximum number of watches must be 0 to " + WATCHES_MAX);
      }
      return config;
    }
  }
}
