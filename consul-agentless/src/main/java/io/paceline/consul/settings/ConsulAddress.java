package io.paceline.consul.settings;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HostAndPort;

/** The HTTP address of a Consul server. */
@AutoValue
public abstract class ConsulAddress {
  /** Consul's port for plain HTTP. */
  public static final int HTTP_PORT = 8500;

  /** The customary port for HTTPS; Consul itself has none by default. */
  public static final int HTTPS_PORT = 8501;

  private static final String HTTP = "http://";
  private static final String HTTPS = "https://";

  ConsulAddress() {}

  /**
   * Creates an address from its parts.
   *
   * @throws IllegalArgumentException if the host or the port is invalid
   */
  public static ConsulAddress of(boolean tls, String host, int port) {
    if (host.isEmpty() || host.chars().anyMatch(c -> c <= ' ' || "/?#@[]\\".indexOf(c) >= 0)) {
      throw new IllegalArgumentException("\"" + host + "\" is not the name of a Consul server");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port (" + port + ") must be 1 to 65535");
    }
    return new AutoValue_ConsulAddress(tls, host, port);
  }

  /** Returns whether to use HTTPS. */
  public abstract boolean tls();

  /** Returns the host name or IP address, without brackets. */
  public abstract String host();

  /** Returns the port, from 1 to 65535. */
  public abstract int port();

  /**
   * Parses {@code [http[s]://]HOST[:PORT]}. The part after the scheme may have any form of {@link
   * HostAndPort}.
   *
   * @throws IllegalArgumentException if the text is not a valid address
   */
  public static ConsulAddress parse(String text) {
    return parse(text, HTTP_PORT, HTTPS_PORT);
  }

  /** Parses an address like {@link #parse(String)}, but with the given default ports. */
  public static ConsulAddress parse(String text, int httpPort, int httpsPort) {
    if (text.contains("@")) { // checked first, because the other error messages quote the text
      throw new IllegalArgumentException(
          "an address of Consul must not contain a user name or a password");
    }
    boolean tls = text.regionMatches(true, 0, HTTPS, 0, HTTPS.length());
    boolean plain = text.regionMatches(true, 0, HTTP, 0, HTTP.length());
    int start = tls ? HTTPS.length() : plain ? HTTP.length() : 0;
    int end = start > 0 && text.endsWith("/") ? text.length() - 1 : text.length();
    HostAndPort server =
        HostAndPort.parse(text.substring(start, Math.max(start, end)), tls ? httpsPort : httpPort);
    return of(tls, server.host(), server.port());
  }

  /** Returns the address as a URL prefix. An IPv6 address is enclosed in brackets. */
  @Override
  public final String toString() {
    return (tls() ? HTTPS : HTTP) + HostAndPort.of(host(), port());
  }
}
