package io.paceline.catalog.registry;

import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** How a check uses TLS (Consul: {@code TLSSkipVerify}, {@code TLSServerName}). Immutable. */
public final class CheckTls {
  /** The JVM must trust the certificate, and it must be issued for the server's name. */
  public static final CheckTls VERIFIED = new CheckTls(true, "");

  /** Accepts any certificate, so the check's headers may reach an impostor. */
  public static final CheckTls UNVERIFIED = new CheckTls(false, "");

  private final boolean verifies;
  private final String serverName;

  private CheckTls(boolean verifies, String serverName) {
    this.verifies = verifies;
    this.serverName = serverName;
  }

  /**
   * A copy that asks for this name (SNI, RFC 6066 section 3) and expects it in the certificate.
   *
   * @param value empty, the default, for the host that the check connects to
   * @throws IllegalArgumentException if it is neither a host name nor an IP address
   */
  public CheckTls serverName(String value) {
    if (!value.isEmpty() && !isIpAddress(value) && sni(value).isEmpty()) {
      throw new IllegalArgumentException("TLS server name \"" + value + "\" is not a host name");
    }
    return new CheckTls(verifies, value);
  }

  String serverName() {
    return serverName;
  }

  boolean verifies() {
    return verifies;
  }

  /** Does the handshake on a connected socket, offering these application protocols (ALPN). */
  Socket secure(Socket plain, String host, String... protocols)
      throws IOException, GeneralSecurityException {
    String name = serverName.isEmpty() ? host : serverName;
    SSLContext context = verifies ? SSLContext.getDefault() : AnyCertificate.context();
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(plain, name, plain.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(protocols);
    sni(name).ifPresent(sni -> parameters.setServerNames(List.of(sni)));
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** By itself the JDK sends only names with a dot. */
  private static Optional<SNIHostName> sni(String name) {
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
