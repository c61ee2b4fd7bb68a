package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of DNS over TLS (RFC 7858). Clients are not authenticated. Immutable.
 *
 * <p>New connections use replaced files within a second. While the files are missing, incomplete or
 * mismatched, the previous ones stay in use.
 */
@AutoValue
public abstract class DnsTlsConfig {
  /** The port of RFC 7858 section 3.1. */
  public static final int DEFAULT_PORT = 853;

  DnsTlsConfig() {}

  /**
   * A builder with the defaults. No file is read before the server starts.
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

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The file with the certificate chain. */
  public abstract Path certificateFile();

  /** The file with the private key. */
  public abstract Path keyFile();

  /** The listen address. */
  public abstract InetSocketAddress bind();

  /** How long a connection stays open without a query. */
  public abstract Duration idleTimeout();

  /** The limit of TLS connections, counted apart from plain TCP. One address may have a quarter. */
  public abstract int connectionsMax();

  /** The rate at which handshakes begin; further connections wait in their order. */
  public abstract int handshakesPerSecond();

  /** {@link #build} checks the values. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Port 0 selects a free port. Default: loopback, port 853. */
    public abstract Builder bind(InetSocketAddress value);

    /** Like {@link #bind(InetSocketAddress)}. A host name is resolved now. */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /** 1 ms to 1 h. Lowering it costs more handshakes. Default: 30 s. */
    public abstract Builder idleTimeout(Duration value);

    /** Positive. Default: one connection for each MiB of heap, from 16 to 1,024. */
    public abstract Builder connectionsMax(int value);

    /** Positive. Raising it lets clients take more CPU time for signatures. Default: 100. */
    public abstract Builder handshakesPerSecond(int value);

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException naming the invalid setting and its rule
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
