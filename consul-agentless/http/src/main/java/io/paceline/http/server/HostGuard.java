package io.paceline.http.server;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.host.LocalAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prevents DNS rebinding, where a web page's name is pointed at this server and sent as {@code
 * Host}. The port is ignored, because a tunnel may change it.
 *
 * <p>It admits the listen address, and {@code localhost} if the server listens there. A server that
 * other hosts can reach also admits the name of its own host, and the names that containers use for
 * each other. A web site cannot register such names in public DNS. A device on the local network
 * might answer DNS queries for such names, so a server on loopback rejects them.
 */
final class HostGuard {
  /**
   * Matches a single-label name as used in Docker Compose, a name such as {@code
   * host.docker.internal}, or a Kubernetes service name.
   */
  private static final Pattern PRIVATE_NAME =
      Pattern.compile(
          "[\\w-]+|[\\w.-]+\\.(internal|svc|svc\\.cluster\\.local)\\.?", Pattern.CASE_INSENSITIVE);

  private final InetAddress own;
  private final Optional<String> ownName;

  HostGuard(InetSocketAddress own) {
    this.own = own.getAddress();
    this.ownName = this.own.isLoopbackAddress() ? Optional.empty() : LocalAddress.hostName();
  }

  boolean admits(@Nullable String hostHeader) {
    if (hostHeader == null) {
      return false;
    }
    String host = withoutPort(hostHeader.trim());
    if (host.equalsIgnoreCase("localhost")) {
      return own.isLoopbackAddress() || own.isAnyLocalAddress();
    }
    // Never does a DNS lookup.
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    if (literal != null) {
      return admits(literal);
    }
    return ownName.filter(host::equalsIgnoreCase).isPresent()
        || (!own.isLoopbackAddress() && PRIVATE_NAME.matcher(host).matches());
  }

  /** Accepts only this server's IP addresses, although IP literals cannot be rebound. */
  private boolean admits(InetAddress address) {
    return own.isAnyLocalAddress()
        || address.equals(own)
        || (own.isLoopbackAddress() && address.isLoopbackAddress());
  }

  /** Returns the host part of the header, or "" if it is missing or malformed. */
  private static String withoutPort(String header) {
    try {
      return HostAndPort.parseLocal(header, 0).host(); // parse() would read ":80" as localhost
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
