package io.paceline.consul.internal.json;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Classifies IP literals without a DNS lookup. */
public final class AddressFamily {
  private static final String BYTE = "(?:[01]?\\d?\\d|2[0-4]\\d|25[0-5])";
  private static final Pattern IPV4 = Pattern.compile(String.join("\\.", BYTE, BYTE, BYTE, BYTE));

  private AddressFamily() {}

  /**
   * Returns {@code ipv4} or {@code ipv6} for an IP literal, or "" if the address is empty or a host
   * name.
   */
  static String of(String address) {
    if (IPV4.matcher(address).matches()) {
      return "ipv4";
    }
    return ipv6(address).isPresent() ? "ipv6" : "";
  }

  /** Returns whether this is the wildcard address, which clients cannot connect to. */
  public static boolean isUnspecified(String address) {
    return address.matches("0{1,3}(\\.0{1,3}){3}")
        || ipv6(address).filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  private static Optional<InetAddress> ipv6(String address) {
    if (!address.contains(":")) {
      return Optional.empty();
    }
    try {
      // Brackets prevent a DNS lookup, even for a malformed literal. Drop the zone ID, which may
      // belong to another host.
      return Optional.of(InetAddress.getByName("[" + address.replaceAll("^\\[|]$|%.*", "") + "]"));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
