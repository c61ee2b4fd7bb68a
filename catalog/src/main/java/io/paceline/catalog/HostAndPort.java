package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.Hosts;
import io.paceline.common.internal.validation.Names;
import java.util.regex.Pattern;

/**
 * An address as it is written in options, settings and files: a host with an optional port. This is
 * the only parser of such text, so the same forms work everywhere:
 *
 * <pre>
 * db-1           db-1:7946
 * 10.0.0.1       10.0.0.1:7946
 * [10.0.0.1]:7946   (for a template that does not know the family)
 * 2001:db8::1    [2001:db8::1]:7946    [2001:db8::1]
 * fe80::1%eth0   [fe80::1%eth0]:7946   (with a zone, RFC 4007 section 11)
 * :7946          this host
 * </pre>
 *
 * <p>Nothing is resolved here.
 */
@AutoValue
public abstract class HostAndPort {
  private static final int MAX_PORT = 65_535;

  private static final Pattern PORT = Pattern.compile("\\d{1,5}");

  HostAndPort() {}

  /**
   * Creates an address from a host, without brackets, and a port. The host is not validated.
   *
   * @throws IllegalArgumentException if the port is outside the range 0 to 65535
   */
  public static HostAndPort of(String host, int port) {
    return new AutoValue_HostAndPort(host, Arguments.uint16("port", port));
  }

  /**
   * Parses the address of a peer or server to connect to. If only a port is given, the host
   * defaults to {@code localhost}.
   *
   * @param defaultPort the port to use if the text has none
   * @throws IllegalArgumentException if the text is not a valid address
   */
  public static HostAndPort parse(String text, int defaultPort) {
    HostAndPort parsed = split(text, defaultPort);
    if (parsed.port() == 0) {
      throw invalid(text, "its port must be 1 to " + MAX_PORT);
    }
    if (parsed.host().isEmpty()) {
      return of("localhost", parsed.port());
    }
    requireHost(text, parsed.host());
    return parsed;
  }

  /**
   * Parses a local address to listen on. The host may be a CIDR block, as in {@code 10.0.0.0/8} or
   * {@code [fd00::/8]:7946}. If only a port is given, {@link #host} is empty, meaning all local
   * addresses. Port 0 means any free port.
   *
   * @param defaultPort the port to use if the text has none
   * @throws IllegalArgumentException if the text is not a valid address
   */
  public static HostAndPort parseLocal(String text, int defaultPort) {
    HostAndPort parsed = split(text, defaultPort);
    if (!parsed.host().isEmpty()) {
      int slash = parsed.host().indexOf('/');
      requireHost(text, slash < 0 ? parsed.host() : parsed.host().substring(0, slash));
    }
    return parsed;
  }

  private static HostAndPort split(String text, int defaultPort) {
    if (text.contains("://")) {
      throw invalid(text, "it must be HOST or HOST:PORT, not a URL");
    }
    if (text.contains(",")) {
      throw invalid(text, "it must be HOST or HOST:PORT, not a list");
    }
    int colon = text.indexOf(':');
    int end = text.length(); // end index of the host part
    if (text.startsWith("[")) {
      end = text.indexOf(']') + 1;
      boolean ipv6 = colon >= 0 && colon < end;
      if (!ipv6 && (end == 0 || !Hosts.isIpv4(text.substring(1, end - 1)))) {
        throw invalid(text, "only an IP address is written in brackets");
      }
    } else if (colon >= 0 && colon == text.lastIndexOf(':')) {
      end = colon;
    } // otherwise there is no port (multiple colons mean a bare IPv6 address)
    if (text.isEmpty()) {
      throw invalid(text, "it is empty");
    }
    String host = text.startsWith("[") ? text.substring(1, end - 1) : text.substring(0, end);
    return of(host, end == text.length() ? defaultPort : port(text, end));
  }

  /** Parses the port after the colon at this index. */
  private static int port(String text, int colon) {
    String digits = text.substring(colon + 1);
    if (text.charAt(colon) == ':' && PORT.matcher(digits).matches()) {
      int port = Integer.parseInt(digits);
      if (port <= MAX_PORT) {
        return port;
      }
    }
    throw invalid(text, "its port must be a number up to " + MAX_PORT);
  }

  private static void requireHost(String text, String host) {
    if (Hosts.isIpv4(host) || Hosts.isName(host) || Hosts.isIpv6(host)) {
      return;
    }
    if (host.indexOf(':') >= 0) {
      throw invalid(text, "it is not an IPv6 address");
    }
    if (Hosts.isNumeric(host)) {
      boolean port = host.equals(text) && host.indexOf('.') < 0;
      throw invalid(text, port ? "a port alone is written :" + host : "it is not an IPv4 address");
    }
    throw invalid(text, "it must be HOST or HOST:PORT");
  }

  private static IllegalArgumentException invalid(String text, String what) {
    int at = text.lastIndexOf('@'); // it may be a URL with a password
    String shown = DisplayText.excerpt(at < 0 ? text : "***" + text.substring(at));
    return new IllegalArgumentException("address \"" + shown + "\" cannot be used: " + what);
  }

  /** Returns the host name or IP address, without brackets. See also {@link #parseLocal}. */
  public abstract String host();

  /** Returns the port, from 0 to 65535. */
  public abstract int port();

  /** Returns whether the host is a literal IP address rather than a host name. */
  public boolean isIpAddress() {
    return host().indexOf(':') >= 0 || Hosts.isIpv4(host());
  }

  /** Returns the address in a form such as {@code db-1:7946} or {@code [2001:db8::1]:7946}. */
  @Override
  public final String toString() {
    return Names.urlHost(host()) + ":" + port();
  }
}
