package io.paceline.http.server;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Prevents DNS rebinding, where a web page's name is pointed at this server and sent as {@code
 * Host}. It admits only the listen address and, on loopback, the loopback names. The port is
 * ignored, because a tunnel may change it.
 */
final class HostGuard {
  private final InetAddress own;

  HostGuard(InetSocketAddress own) {
    this.own = own.getAddress();
  }

  boolean admits(@Nullable String hostHeader) {
    if (hostHeader == null) {
      return false;
    }
    String host = withoutPort(hostHeader.trim());
    if (host.equalsIgnoreCase("localhost")) {
      return own.isLoopbackAddress() || own.isAnyLocalAddress();
    }
    byte[] literal = NetUtil.createByteArrayFromIpAddressString(host); // never asks DNS
    return literal != null && admits(literal);
  }

  /** An IP address cannot be rebound, but only our own is expected. */
  private boolean admits(byte[] literal) {
    try {
      InetAddress address = InetAddress.getByAddress(literal);
      return own.isAnyLocalAddress()
          || address.equals(own)
          || (own.isLoopbackAddress() && address.isLoopbackAddress());
    } catch (java.net.UnknownHostException e) {
      return false;
    }
  }

  /** Empty if the header is malformed or has no host. */
  private static String withoutPort(String header) {
    try {
      return HostAndPort.parseLocal(header, 0).host(); // parse() would read ":80" as localhost
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
