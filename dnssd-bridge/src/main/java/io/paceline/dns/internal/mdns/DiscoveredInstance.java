package io.paceline.dns.internal.mdns;

import io.netty.util.NetUtil;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.dns.internal.records.InstanceName;
import io.paceline.dns.internal.records.InstanceTxt;
import io.paceline.dns.internal.records.Labels;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A resolved instance on the link.
 *
 * @param label the instance name, without the service type
 * @param type the service type, such as {@code _ipp._tcp.local.}
 * @param host the SRV target, in lowercase
 * @param text the data of the TXT record. It is parsed only on import, because a map of many short
 *     strings is far larger
 */
record DiscoveredInstance(
    String label, String type, String host, InetAddress address, int port, Bytes text) {

  /** Returns whether a name can be imported as an instance's label. */
  static boolean isLabel(String name) {
    return InstanceName.isLegal(name) && Bytes.utf8(name).size() <= Labels.MAX_BYTES;
  }

  /**
   * Chooses the address to import, or returns empty if none is usable by any member. Prefers
   * addresses in the link's subnets, because many hosts also announce their Docker bridge address.
   * Ties are broken in favor of IPv4.
   */
  static Optional<InetAddress> choose(Collection<InetAddress> announced, List<LinkAddress> link) {
    return announced.stream()
        .filter(address -> isUsable(address, link))
        .min(
            Comparator.comparing((InetAddress address) -> !isOnLink(address, link))
                .thenComparing(address -> !(address instanceof Inet4Address))
                .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned));
  }

  private static boolean isUsable(InetAddress address, List<LinkAddress> link) {
    // A loopback address is usable only when browsing the loopback interface.
    if (address.isLoopbackAddress()) {
      return isOnLink(address, link);
    }
    if (address.isMulticastAddress()) {
      return false;
    }
    if (address instanceof Inet4Address) {
      int first = address.getAddress()[0] & 0xff;
      boolean reserved = first == 0 || first >= 240; // includes wildcard and broadcast addresses
      return !reserved && (!address.isLinkLocalAddress() || isOnLink(address, link));
    }
    // Reject link-local IPv6 addresses, because they are scoped to an interface that varies between
    // members.
    return !address.isAnyLocalAddress() && !address.isLinkLocalAddress();
  }

  private static boolean isOnLink(InetAddress address, List<LinkAddress> link) {
    return link.stream().anyMatch(linkAddress -> linkAddress.subnetContains(address.getAddress()));
  }

  String service() {
    return type.substring(1, type.indexOf('.'));
  }

  /** Returns the instance ID for the catalog, which is the full mDNS name. */
  String id() {
    return label + "." + type.substring(0, type.length() - 1);
  }

  Transport transport() {
    return type.endsWith("._udp.local.") ? Transport.UDP : Transport.TCP;
  }

  /**
   * Converts this to a catalog instance.
   *
   * @throws IllegalArgumentException if the instance cannot be represented in the catalog
   */
  ServiceInstance toInstance() {
    Map<String, String> meta = new LinkedHashMap<>(InstanceTxt.parse(text));
    meta.put(InstanceName.META, label);
    return ServiceInstance.builder(service())
        .id(id())
        .address(NetUtil.toAddressString(address))
        .port(port)
        .transport(transport())
        .meta(meta)
        .build();
  }
}
