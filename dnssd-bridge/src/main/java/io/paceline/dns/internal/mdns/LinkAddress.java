package io.paceline.dns.internal.mdns;

import io.paceline.catalog.Bytes;
import io.paceline.dns.internal.records.IpAddress;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.List;

/** An interface address and its subnet prefix length. */
record LinkAddress(InetAddress address, int prefixBits) {
  static List<LinkAddress> of(NetworkInterface device) {
    return device.getInterfaceAddresses().stream()
        .map(each -> new LinkAddress(each.getAddress(), each.getNetworkPrefixLength()))
        .toList();
  }

  IpAddress ip() {
    return new IpAddress(Bytes.wrap(address.getAddress()));
  }

  boolean subnetContains(byte[] other) {
    byte[] localBytes = address.getAddress();
    if (localBytes.length != other.length) {
      return false;
    }
    int at = Arrays.mismatch(localBytes, other);
    return at < 0
        || 8 * at + Integer.numberOfLeadingZeros((localBytes[at] ^ other[at]) << 24) >= prefixBits;
  }
}
