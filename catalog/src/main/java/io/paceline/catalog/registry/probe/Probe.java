package io.paceline.catalog.registry.probe;

import io.paceline.catalog.HostAndPort;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import org.jspecify.annotations.Nullable;

/**
 * The protocol and the target of a network check. Without {@link Tls} settings, the probe is
 * unencrypted.
 */
public sealed interface Probe extends CheckSource {
  /** Returns a host and a port that a probe can connect to. */
  static HostAndPort target(String host, int port) {
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port (" + port + ") must be 1 to 65535");
    }
    return HostAndPort.of(host, port);
  }

  /**
   * An HTTP request.
   *
   * @param tls the settings for {@code https} URLs, including redirect targets
   */
  record Http(HttpCheckRequest request, Tls tls, boolean followsRedirects) implements Probe {
    @Override
    public Probe withTls(Tls value) {
      return new Http(request, value, followsRedirects);
    }
  }

  /** A TCP connection and, with TLS, its handshake. */
  record Tcp(HostAndPort target, @Nullable Tls tls) implements Probe {
    @Override
    public Probe withTls(Tls value) {
      return new Tcp(target, value);
    }
  }

  /** A probe that sends a UDP datagram. */
  record Udp(HostAndPort target) implements Probe {}

  /**
   * A call to gRPC's health service.
   *
   * @param service the name to check, or an empty string to check the server as a whole
   */
  record Grpc(HostAndPort target, String service, @Nullable Tls tls) implements Probe {
    /** Checks the length of the name. */
    public Grpc {
      if (service.length() > 255) {
        throw new IllegalArgumentException(
            "gRPC service name has " + service.length() + " characters, at most 255 are allowed");
      }
    }

    @Override
    public Probe withTls(Tls value) {
      return new Grpc(target, service, value);
    }
  }

  /** An HTTP/2 PING frame. */
  record H2Ping(HostAndPort target, @Nullable Tls tls) implements Probe {
    @Override
    public Probe withTls(Tls value) {
      return new H2Ping(target, value);
    }
  }

  /**
   * How a probe uses TLS.
   *
   * @param verifies whether to verify the certificate chain and the host name
   * @param serverName the server name, or an empty string to use the host that the probe connects
   *     to
   */
  record Tls(boolean verifies, String serverName) {
    /** The default settings for an HTTPS check. */
    public static final Tls VERIFIED = new Tls(true, "");

    /** Checks that the name is empty, a host name or an IP address. */
    public Tls {
      if (!serverName.isEmpty() && !isIpAddress(serverName) && sni(serverName).isEmpty()) {
        throw new IllegalArgumentException(
            "TLS server name \"" + serverName + "\" is not a host name");
      }
    }

    /**
     * Returns the name for SNI (RFC 6066 section 3), or empty if the name is an IP address or is
     * not a host name.
     */
    public static Optional<SNIHostName> sni(String name) {
      try {
        return isIpAddress(name) ? Optional.empty() : Optional.of(new SNIHostName(name));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }

    private static boolean isIpAddress(String name) {
      return HostAndPort.of(name, 0).isIpAddress();
    }
  }
}
