package io.paceline.dns;

import io.paceline.validation.Arguments;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of DNS over TLS (RFC 7858). Clients are not authenticated. Immutable.
 *
 * <p>New connections use replaced files within a second. While the files are missing, incomplete or
 * mismatched, the previous ones stay in use.
 */
public final class DnsTlsConfig {
  /** The port of RFC 7858 section 3.1. */
  public static final int DEFAULT_PORT = 853;

  private record Values(
      Path certificate,
      Path key,
      InetSocketAddress bind,
      ClientLimits limits,
      int handshakesPerSecond) {}

  private final Values values;

  private DnsTlsConfig(Values values) {
    this.values = values;
  }

  /**
   * A builder with the defaults. No file is read before the server starts.
   *
   * @param certificate a PEM file with the server's certificate, followed by any intermediate ones
   * @param key a PEM file with its private key (EC, RSA or EdDSA), without a password
   */
  public static Builder builder(Path certificate, Path key) {
    return new Builder(certificate, key);
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    return builder(certificate(), key())
        .bind(bind())
        .idleTimeout(idleTimeout())
        .connectionsMax(connectionsMax())
        .handshakesPerSecond(handshakesPerSecond());
  }

  /** The file with the certificate chain. */
  public Path certificate() {
    return values.certificate();
  }

  /** The file with the private key. */
  public Path key() {
    return values.key();
  }

  /** The listen address. */
  public InetSocketAddress bind() {
    return values.bind();
  }

  /** How long a connection stays open without a query. */
  public Duration idleTimeout() {
    return limits().idleTimeout();
  }

  /** The limit of TLS connections, counted apart from plain TCP. One address may have a quarter. */
  public int connectionsMax() {
    return limits().connectionsMax();
  }

  /** The rate at which handshakes begin; further connections wait in their order. */
  public int handshakesPerSecond() {
    return values.handshakesPerSecond();
  }

  ClientLimits limits() {
    return values.limits();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DnsTlsConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "DnsTlsConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private final Path certificate;
    private final Path key;
    private final ClientLimits.Builder limits =
        ClientLimits.builder()
            .idleTimeout(Duration.ofSeconds(30))
            .connectionsMax(ClientLimits.builder().build().connectionsMax() / 4);
    private InetSocketAddress bind =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), DEFAULT_PORT);
    private int handshakesPerSecond = 100;

    private Builder(Path certificate, Path key) {
      this.certificate = Objects.requireNonNull(certificate, "certificate");
      this.key = Objects.requireNonNull(key, "key");
    }

    /** Port 0 selects a free port. Default: loopback, port 853. */
    public Builder bind(InetSocketAddress value) {
      Arguments.require(!value.isUnresolved(), "TLS bind address", value, "be resolved");
      bind = value;
      return this;
    }

    /** 1 ms to 1 h. Lowering it costs more handshakes. Default: 30 s. */
    public Builder idleTimeout(Duration value) {
      limits.idleTimeout(value);
      return this;
    }

    /** Positive. Default: one connection for each MiB of heap, from 16 to 1,024. */
    public Builder connectionsMax(int value) {
      limits.connectionsMax(value);
      return this;
    }

    /** Positive. Raising it lets clients take more CPU time for signatures. Default: 100. */
    public Builder handshakesPerSecond(int value) {
      handshakesPerSecond = Arguments.positive("TLS handshakes per second", value);
      return this;
    }

    /** The immutable settings. */
    public DnsTlsConfig build() {
      return new DnsTlsConfig(
          new Values(certificate, key, bind, limits.build(), handshakesPerSecond));
    }
  }
}
