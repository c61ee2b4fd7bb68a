package io.paceline.sidecar.http;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.net.HostAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@code Host} header to prevent DNS rebinding, in which an attacker points a web
 * page's domain at this server. The port is ignored, because a tunnel may change it.
 *
 * <p>The listen address is always accepted, as is {@code localhost} if the server listens on it. A
 * server reachable from other hosts also accepts its own host name and container network names,
 * which an attacker cannot register in public DNS. A loopback-only server rejects these names,
 * because a device on the local network could spoof them.
 */
final class HostGuard {
  /**
   * Matches a single-label name as used in Docker Compose, a name such as {@code
   * host.docker.internal}, or a Kubernetes service name.
   */
  private static final Pattern PRIVATE_NAME =
      Pattern.compile(
          "[\\w-]+|[\\w.-]+\\.(internal|svc|svc\\.cluster\\.local)\\.?", Pattern.CASE_INSENSITIVE);

  private final InetAddress listenAddress;
  private final Optional<String> ownName;

  HostGuard(InetSocketAddress listenAddress) {
    this.listenAddress = listenAddress.getAddress();
    this.ownName =
        this.listenAddress.isLoopbackAddress() ? Optional.empty() : HostAddress.hostName();
  }

  boolean admits(@Nullable String hostHeader) {
    if (hostHeader == null) {
      return false;
    }
    String host = withoutPort(hostHeader.trim());
    if (host.equalsIgnoreCase("localhost")) {
      return listenAddress.isLoopbackAddress() || listenAddress.isAnyLocalAddress();
    }
    // This parses IP literals only and never does a DNS lookup.
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      return admits(literal);
    }
    return ownName.filter(host::equalsIgnoreCase).isPresent()
        || (!listenAddress.isLoopbackAddress() && PRIVATE_NAME.matcher(host).matches());
  }

  /**
   * Returns whether an IP literal refers to this server. Other addresses are rejected, even though
   * IP literals are immune to DNS rebinding.
   */
  private boolean admits(InetAddress address) {
    return listenAddress.isAnyLocalAddress()
        || address.equals(listenAddress)
        || (listenAddress.isLoopbackAddress() && address.isLoopbackAddress());
  }

  /** Returns the host part of the header, or "" if it is missing or malformed. */
  private static String withoutPort(String header) {
    try {
      // Use parseLocal(), because parse() would treat ":80" as localhost.
      return HostAndPort.parseLocal(header, 0).host();
    } catch (IllegalArgumentException _) {
      return "";
    }
  }
}
