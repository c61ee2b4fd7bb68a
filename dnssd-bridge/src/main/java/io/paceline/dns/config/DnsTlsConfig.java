package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.common.validation.Arguments;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of DNS over TLS (RFC 7858). Clients are not authenticated. Immutable.
 *
 * <p>If the files are replaced, new connections use them within a second. While the files are
 * missing, incomplete or mismatched, the previous ones stay in use.
 */
@AutoValue
public abstract class DnsTlsConfig {
  /** The default port (RFC 7858 section 3.1). */
  public static final int DEFAULT_PORT = 853;

  DnsTlsConfig() {}

  /**
   * Returns a builder with the default settings. The files are not read until the server starts.
   *
   * @param certificateFile a PEM file with the server's certificate, followed by any intermediate
   *     ones
   * @param keyFile a PEM file with its private key (EC, RSA or EdDSA), without a password
   */
  public static Builder builder(Path certificateFile, Path keyFile) {
    return new AutoValue_DnsTlsConfig.Builder()
        .certificateFile(certificateFile)
        .keyFile(keyFile)
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), DEFAULT_PORT))
        .idleTimeout(Duration.ofSeconds(30))
        .connectionsMax(ClientLimits.connectionsForHeap() / 4)
        .handshakesPerSecond(100);
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the file with the certificate chain. */
  public abstract Path certificateFile();

  /** Returns the file with the private key. */
  public abstract Path keyFile();

  /** Returns the listen address. */
  public abstract InetSocketAddress bind();

  /** Returns how long a connection stays open without a query. */
  public abstract Duration idleTimeout();

  /**
   * Returns the limit on TLS connections, which are counted separately from plain TCP. One address
   * may use a quarter of them.
   */
  public abstract int connectionsMax();

  /** Returns the rate limit of new handshakes. Further connections wait their turn. */
  public abstract int handshakesPerSecond();

  /**
   * A builder for {@link DnsTlsConfig}. Values are validated by {@link #build}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets the address to listen on. Port 0 selects a free port. Default: port 853 on loopback. */
    public abstract Builder bind(InetSocketAddress value);

    /**
     * Sets the address like {@link #bind(InetSocketAddress)}. A host name is resolved immediately.
     */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /**
     * Sets the idle timeout, from 1 ms to 1 h. A shorter one causes more handshakes. Default: 30 s.
     */
    public abstract Builder idleTimeout(Duration value);

    /**
     * Sets the limit on TLS connections, which must be positive. Default: one connection for each
     * MiB of heap, but at least 16 and at most 1,024.
     */
    public abstract Builder connectionsMax(int value);

    /**
     * Sets the rate limit of new handshakes, which must be positive. A higher limit lets clients
     * use more CPU time for signatures. Default: 100.
     */
    public abstract Builder handshakesPerSecond(int value);

    /**
     * Builds the settings.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    public DnsTlsConfig build() {
      DnsTlsConfig config = autoBuild();
      Arguments.require(
          !config.bind().isUnresolved(), "TLS bind address", config.bind(), "be resolved");
      ClientLimits.requireValid(config.idleTimeout(), config.connectionsMax());
      Arguments.positive("TLS handshakes per second", config.handshakesPerSecond());
      return config;
    }

    abstract DnsTlsConfig autoBuild();

    abstract Builder certificateFile(Path value);

    abstract Builder keyFile(Path value);
  }
}
