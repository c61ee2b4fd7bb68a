package io.paceline.http.json;

import io.netty.util.NetUtil;

/** Classifies IP literals without a DNS lookup. */
public final class AddressFamily {
  private AddressFamily() {}

  /** {@code ipv4}, {@code ipv6}, or "" for a host name and for no address. */
  static String of(String address) {
    if (NetUtil.isValidIpV4Address(address)) {
      return "ipv4";
    }
    return NetUtil.isValidIpV6Address(address) ? "ipv6" : "";
  }

  /** Whether this is the wildcard address, which clients cannot connect to. */
  public static boolean isUnspecified(String address) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
    if (bytes == null) {
      return false;
    }
    for (byte b : bytes) {
      if (b != 0) {
        return false;
      }
    }
    return true;
  }
}
