package io.paceline.dns.internal.zone;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.IpAddress;
import io.paceline.dns.internal.records.Labels;
import io.paceline.dns.internal.records.TxtFilter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * Generates and resolves host names of the form {@code NODE.node.DC} and {@code HEX.addr.DC}, which
 * are used as SRV targets. Doing both in one class ensures that every target resolves in the zone
 * that returned it. Immutable.
 */
final class HostNames {
  /**
   * Matches a valid host name, in which labels contain only letters, digits and hyphens (RFC 1123
   * section 2.1).
   */
  private static final Pattern HOST_NAME =
      Pattern.compile(
          "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?(\\.[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?)*");

  private final String datacenter;
  private final long ttl;
  private final TxtFilter txtFilter;

  HostNames(DnsConfig config) {
    this.datacenter = config.dc();
    this.ttl = config.nodeTtl().toSeconds();
    this.txtFilter = new TxtFilter(config.txtKeys());
  }

  /** Returns a node's datacenter, which defaults to the local one. */
  String datacenterOf(NodeEntry node) {
    return node.dc().isEmpty() ? datacenter : node.dc();
  }

  /** Returns whether a datacenter is local or in the gossip pool. An empty name means local. */
  private boolean isDatacenter(String name, CatalogIndex index) {
    return isLocal(name) || index.hasDatacenter(name);
  }

  boolean isLocal(String name) {
    return name.isEmpty() || Names.equal(name, datacenter);
  }

  /** Returns whether the name refers to a datacenter that is not in the gossip pool. */
  boolean isForeign(ConsulName name, Zone.Lookup lookup) {
    return !isDatacenter(name.datacenter(), lookup.index());
  }

  /** Returns whether a node is in the given datacenter. An empty name means the local one. */
  boolean isIn(NodeEntry node, String wanted) {
    return Names.equal(datacenterOf(node), wanted.isEmpty() ? datacenter : wanted);
  }

  /**
   * Returns an instance's SRV target, derived from the instance's address if it has one and from
   * its node otherwise. The target is never an alias (RFC 2782).
   *
   * <p>Unlike Consul, this method uses the node name only if it is a valid host name, because one
   * invalid target makes Go's resolver fail for the whole service. It also avoids a node name that
   * resolves to a different address, which can happen when two nodes share a DNS name.
   *
   * @return null if the instance has no valid target name
   */
  @Nullable Name target(ServiceEntry entry, Zone.Lookup lookup) {
    Name origin = lookup.origin();
    String address = entry.address();
    IpAddress ip = IpAddress.parse(address);
    if (ip == null) {
      return AddressRecords.hostName(address);
    }
    if (entry.instance().address().isEmpty()) {
      String node = entry.node().name();
      boolean usable = HOST_NAME.matcher(node).matches() && !isShadowed(entry.node(), lookup);
      Name target = usable ? nodeName(entry.node(), origin) : null;
      if (target != null) {
        return target;
      }
    }
    return Labels.prepend(List.of(ip.hex(), "addr", datacenterOf(entry.node())), origin);
  }

  /** Returns whether {@link #node} would resolve this node's name to a different address. */
  private boolean isShadowed(NodeEntry node, Zone.Lookup lookup) {
    String in = datacenterOf(node);
    return lookup
        .catalog()
        .node(node.name())
        .filter(found -> isIn(found, in) && !found.address().equals(node.address()))
        .isPresent();
  }

  /** Returns a node's DNS name, or null if it would be too long. */
  @Nullable Name nodeName(NodeEntry node, Name origin) {
    Name below = Labels.prepend(List.of("node", datacenterOf(node)), origin);
    return below == null ? null : Labels.prependDotted(node.name(), below);
  }

  /** Returns the address records for a name returned by {@link #target}. */
  List<Record> addresses(Name target, ServiceEntry entry, Zone.Lookup lookup) {
    IpAddress ip = IpAddress.parse(entry.address());
    if (ip == null) {
      return List.of();
    }
    // A node's name has both of its addresses, whereas an addr name encodes one.
    IpAddress other = DualStack.address(entry.node(), ip.type() == Type.A ? Type.AAAA : Type.A);
    return other != null && target.equals(nodeName(entry.node(), lookup.origin()))
        ? List.of(ip.record(target, ttl), other.record(target, ttl))
        : List.of(ip.record(target, ttl));
  }

  /** Returns the records for a {@code node} lookup, or null if there is no such node. */
  @Nullable NameRecords node(ConsulName name, Zone.Lookup lookup) {
    if (name.labels().isEmpty()) {
      return NameRecords.NONE;
    }
    String wanted = String.join(".", name.labels());
    if (isForeign(name, lookup)) {
      return uncached(lookup.forwarded().node(name.datacenter(), wanted), lookup);
    }
    Optional<NodeEntry> node =
        lookup.catalog().node(wanted).filter(n -> isIn(n, name.datacenter()));
    Freshness freshness = lookup.catalog().nodeFreshness(wanted);
    if (freshness.isUnknown() && isLocal(name.datacenter()) && lookup.forwarded().isAvailable()) {
      return unlistedNode(wanted, node, lookup);
    }
    if (node.isEmpty() || freshness.isUnknown()) {
      lookup.dependOnLists();
    }
    if (node.isPresent()) {
      lookup.read().add(freshness);
      var dependency = CacheDependency.of(node.get(), freshness);
      return new NodeRecords(lookup.name(), node.get(), ttl, txtFilter, dependency);
    }
    return lookup.withoutRecords(lookup.index().hasNodeBelow(wanted));
  }

  /**
   * Looks up a single node in Consul, which costs far less than fetching the node list.
   *
   * @param member the member with this name, which is used only if Consul has no such node
   */
  private @Nullable NameRecords unlistedNode(
      String name, Optional<NodeEntry> member, Zone.Lookup lookup) {
    Optional<NodeEntry> inConsul = lookup.forwarded().node("", name);
    if (inConsul.isEmpty()) {
      lookup.read().add(lookup.catalog().sourceFreshness());
    }
    return uncached(inConsul.or(() -> member), lookup);
  }

  private @Nullable NameRecords uncached(Optional<NodeEntry> node, Zone.Lookup lookup) {
    return node.map(found -> new NodeRecords(lookup.name(), found, ttl, txtFilter, null))
        .orElse(null);
  }

  /** Returns the records for an {@code addr} lookup, decoding the address from the name. */
  @Nullable NameRecords address(ConsulName name, Zone.Lookup lookup) {
    if (name.labels().isEmpty()) {
      return NameRecords.NONE;
    }
    IpAddress ip = name.labels().size() == 1 ? IpAddress.parseHex(name.labels().getFirst()) : null;
    return ip == null ? null : new AddressRecords(lookup.name(), ip, ttl, true);
  }
}
