package io.paceline.dns.mdns;

import io.netty.util.NetUtil;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.TxtAttributes;
import io.paceline.dns.records.InstanceName;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A resolved instance on the link.
 *
 * @param label its name within the type
 * @param type the service type, such as {@code _ipp._tcp.local.}
 * @param host the target of its SRV record, in lower case
 */
record DiscoveredInstance(
    String label, String type, String host, InetAddress address, int port, TxtAttributes text) {

  /**
   * Chooses the address to import. An address in the link's subnets is preferred, because many
   * hosts also announce the address of a Docker bridge. After that, IPv4 is preferred. The result
   * is empty if no member could use any of the addresses.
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
    if (address.isLoopbackAddress()) { // only if the link is the loopback interface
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
    // A link-local IPv6 address needs an interface, which differs from member to member.
    return !address.isAnyLocalAddress() && !address.isLinkLocalAddress();
  }

  private static boolean isOnLink(InetAddress address, List<LinkAddress> link) {
    return link.stream().anyMatch(own -> own.subnetContains(address.getAddress()));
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
   * @throws IllegalArgumentException if the catalog cannot hold it
   */
  ServiceInstance toInstance() {
    return ServiceInstance.builder(service())
        .id(id())
        .address(NetUtil.toAddressString(address))
        .port(port)
        .transport(transport())
        .attributes(text)
        .meta(Map.of(InstanceName.META, label))
        .build();
  }
}
