package io.paceline.consul.config;

import com.google.auto.value.AutoValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Settings for connecting to the Consul servers. Each is named after the corresponding agent
 * option, without the {@code consul} prefix. Values are validated, and files are read, when a
 * client is created. A file that is replaced later takes effect within a second.
 *
 * <p>Immutable. {@link #toString} omits the token.
 */
@AutoValue
public abstract class ConsulConfig {
  ConsulConfig() {}

  /** Returns the default configuration for the given servers. See {@link #builder}. */
  public static ConsulConfig of(String... servers) {
    return builder(servers).build();
  }

  /**
   * Returns a builder for one or more servers, each as {@code HOST[:PORT]} or as a URL like {@code
   * CONSUL_HTTP_ADDR}. Each IP address of a host name counts as a server. An address without a
   * scheme uses HTTPS if any TLS setting is given. Host names are always verified.
   */
  public static Builder builder(String... servers) {
    return new AutoValue_ConsulConfig.Builder().servers(List.of(servers));
  }

  /** Returns the addresses of the servers. */
  public abstract List<String> servers();

  /** Returns the secret ID of the ACL token, if it is set. */
  public abstract Optional<String> token();

  /** Returns the file with the ACL token, if it is set. */
  public abstract Optional<Path> tokenFile();

  /** Returns the PEM file with the trusted certificate authorities, if it is set. */
  public abstract Optional<Path> caFile();

  /** Returns the PEM file with the client's certificate, if it is set. */
  public abstract Optional<Path> certFile();

  /** Returns the PEM file with the client's private key, if it is set. */
  public abstract Optional<Path> keyFile();

  /** Returns the name that the servers' certificates must have, if it is set. */
  public abstract Optional<String> tlsServerName();

  /** Returns the consistency mode of the catalog's reads, if it is set. */
  public abstract Optional<ReadConsistency> consistency();

  /** Returns the age at which the catalog's data is marked stale, if it is set. */
  public abstract Optional<Duration> maxStale();

  /** Returns the TTL of this process's liveness session, if it is set. */
  public abstract Optional<Duration> sessionTtl();

  /** Returns the maximum number of blocking queries on the catalog, if it is set. */
  public abstract Optional<Integer> maxWatches();

  @Override
  public final String toString() {
    // A URL may contain a password.
    return "ConsulConfig"
        + servers().stream().map(url -> url.substring(url.lastIndexOf('@') + 1)).toList();
  }

  /** A builder for {@link ConsulConfig}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    abstract Builder servers(List<String> value);

    /** Sets the secret ID of the ACL token. It is sent only in a header. Default: none. */
    public abstract Builder token(String value);

    /**
     * Sets the file with the ACL token. Use it instead of {@link #token} if you need to rotate the
     * token.
     */
    public abstract Builder tokenFile(Path value);

    /**
     * Sets the PEM file with the trusted certificate authorities. Default: the JVM's trust store.
     */
    public abstract Builder caFile(Path value);

    /**
     * Sets the PEM file with the client's certificate. Servers with {@code verify_incoming} require
     * it.
     */
    public abstract Builder certFile(Path value);

    /** Sets the PEM file with the client's private key. */
    public abstract Builder keyFile(Path value);

    /**
     * Sets the name that the servers' certificates must have. {@code consul tls cert create} uses
     * {@code server.dc1.consul}. Default: the host of each address.
     */
    public abstract Builder tlsServerName(String value);

    /**
     * Sets the consistency mode of the catalog's reads. The default, {@code STALE}, works without a
     * leader. The other modes fail without one, and the catalog then serves the last known state.
     */
    public abstract Builder consistency(ReadConsistency value);

    /**
     * Sets the age at which the catalog's data is marked stale. Such data is still served. Within
     * this time, the catalog also switches away from a hung or partitioned server. The minimum is 1
     * s. Default: 30 s.
     */
    public abstract Builder maxStale(Duration value);

    /**
     * Sets the TTL of this process's liveness session. Consul ends the session when twice the TTL
     * has passed since its last renewal. Servers require 10 s or more by default. Default: 25 s.
     */
    public abstract Builder sessionTtl(Duration value);

    /**
     * Sets how many blocking queries on the catalog this process may hold, from 0 to 64. Each query
     * takes a connection. Services beyond this limit are polled. The default is 64. Behind a proxy
     * or load balancer it is 0, because all clients there share the servers' connection limit.
     */
    public abstract Builder maxWatches(int value);

    abstract ConsulConfig autoBuild();

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a certificate is set without a key or vice versa, or if
     *     both a token and a token file are set
     */
    public ConsulConfig build() {
      ConsulConfig config = autoBuild();
      if (config.certFile().isPresent() != config.keyFile().isPresent()) {
        throw new IllegalArgumentException("certFile and keyFile must be given together");
      }
      if (config.token().isPresent() && config.tokenFile().isPresent()) {
        throw new IllegalArgumentException("token and tokenFile must not be given together");
      }
      return config;
    }
  }
}
