package io.paceline.consul.internal.json;

import io.netty.util.NetUtil;
import java.net.InetAddress;

/** Classifies IP literals without a DNS lookup. */
public final class AddressFamily {
  private AddressFamily() {}

  /**
   * Returns {@code ipv4} or {@code ipv6} for an IP literal, or "" if the address is empty or a host
   * name.
   */
  static String of(String address) {
    if (NetUtil.isValidIpV4Address(address)) {
      return "ipv4";
    }
    return NetUtil.isValidIpV6Address(address) ? "ipv6" : "";
  }

  /** Returns whether this is the wildcard address, which clients cannot connect to. */
  public static boolean isUnspecified(String address) {
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(address);
    return ip != null && ip.isAnyLocalAddress();
  }
}
