package io.paceline.dns.internal.zone;

import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.dns.internal.records.IpAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Type;

/**
 * Picks the address for an A or AAAA record. A dual-stack node or pod has one main address, and
 * lists both in Consul's tagged addresses.
 */
final class DualStack {
  private DualStack() {}

  /** Returns a node's address for this record type, or null if it has none. */
  static @Nullable IpAddress address(NodeEntry node, int type) {
    return pick(node.address(), node.taggedAddresses()::get, type);
  }

  /** Returns an instance's address for this record type, which is its node's if it has none. */
  static @Nullable IpAddress address(ServiceEntry entry, int type) {
    return pick(entry.address(), tag -> tagged(entry, tag), type);
  }

  private static @Nullable String tagged(ServiceEntry entry, String tag) {
    HostAndPort own = entry.instance().taggedAddresses().get(tag);
    if (own != null) {
      return own.host();
    }
    return entry.instance().address().isEmpty() ? entry.node().taggedAddresses().get(tag) : null;
  }

  private static @Nullable IpAddress pick(
      String address, Function<String, @Nullable String> tagged, int type) {
    IpAddress main = IpAddress.parse(address);
    if (main == null || main.type() == type) {
      return main;
    }
    // After address translation for another datacenter, the LAN addresses are unreachable.
    String onLan = tagged.apply(tag(main.type()));
    boolean isTranslated = onLan != null && !main.equals(IpAddress.parse(onLan));
    String other = tagged.apply(tag(type));
    IpAddress ip = isTranslated || other == null ? null : IpAddress.parse(other);
    return ip != null && ip.type() == type ? ip : null;
  }

  private static String tag(int type) {
    return type == Type.A ? "lan_ipv4" : "lan_ipv6";
  }
}
