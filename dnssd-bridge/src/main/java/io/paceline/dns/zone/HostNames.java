package io.paceline.dns.zone;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.common.validation.Names;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.records.CacheDependency;
import io.paceline.dns.records.IpAddress;
import io.paceline.dns.records.Labels;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/**
 * The names of hosts in a zone, {@code NODE.node.DC} and {@code HEX.addr.DC}. This class creates
 * them as targets of SRV records and also resolves them, so every target resolves in the zone that
 * returned it. Immutable.
 */
final class HostNames {
  /** Matches host names, whose labels have only letters, digits and hyphens (RFC 1123, 2.1). */
  private static final Pattern HOST_NAME =
      Pattern.compile(
          "[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?(\\.[a-zA-Z0-9]([a-zA-Z0-9-]*[a-zA-Z0-9])?)*");

  private final String datacenter;
  private final long ttl;

  HostNames(DnsConfig config) {
    this.datacenter = config.dc();
    this.ttl = config.nodeTtl().toSeconds();
  }

  /** Returns a node's datacenter, which defaults to the local one. */
  String datacenterOf(NodeEntry node) {
    return node.datacenter().isEmpty() ? datacenter : node.datacenter();
  }

  /** Returns whether a datacenter is local or in the gossip pool. An empty name means local. */
  boolean isDatacenter(String name, CatalogIndex index) {
    return isLocal(name) || index.hasDatacenter(name);
  }

  boolean isLocal(String name) {
    return name.isEmpty() || Names.equal(name, datacenter);
  }

  /** Returns whether the datacenter in a name is neither in the pool nor linked. */
  boolean isForeign(ConsulName name, Zone.Lookup lookup) {
    return !isDatacenter(name.datacenter(), lookup.index()) && linked(name, lookup) == null;
  }

  /**
   * Returns the linked datacenter that a name specifies, or null if there is none. A datacenter in
   * the gossip pool takes precedence over a linked one.
   */
  @Nullable RemoteDatacenter linked(ConsulName name, Zone.Lookup lookup) {
    return linked(name.datacenter(), lookup);
  }

  private @Nullable RemoteDatacenter linked(String name, Zone.Lookup lookup) {
    return isDatacenter(name, lookup.index()) ? null : lookup.catalog().remote(name).orElse(null);
  }

  /** Returns whether a node is in the given datacenter. An empty name means the local one. */
  boolean isIn(NodeEntry node, String wanted) {
    return Names.equal(datacenterOf(node), wanted.isEmpty() ? datacenter : wanted);
  }

  /**
   * Returns an instance's SRV target, based on its own address if it has one and otherwise on its
   * node. The target is never an alias (RFC 2782).
   *
   * <p>Unlike Consul, this method uses a node's name only if it is a valid host name, because Go's
   * resolver would otherwise fail for the whole service. Nor does it use a name that resolves to
   * another address, which happens if another node has the same name in DNS.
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

  /** Returns whether {@link #node} finds a node at another address under this node's name. */
  private boolean isShadowed(NodeEntry node, Zone.Lookup lookup) {
    String in = datacenterOf(node);
    RemoteDatacenter remote = linked(in, lookup);
    return (remote == null ? lookup.catalog() : remote.catalog())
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
  List<Record> addresses(Name target, ServiceEntry entry) {
    IpAddress ip = IpAddress.parse(entry.address());
    return ip == null ? List.of() : List.of(ip.record(target, ttl));
  }

  /** Returns the records of a name of kind {@code node}, or null if there is no such node. */
  @Nullable NameRecords node(ConsulName name, Zone.Lookup lookup) {
    if (name.labels().isEmpty()) {
      return NameRecords.NONE;
    }
    String wanted = String.join(".", name.labels());
    RemoteDatacenter remote = linked(name, lookup);
    if (remote != null) {
      return remoteNode(wanted, remote, lookup);
    }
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
      return new NodeRecords(lookup.name(), node.get(), ttl, dependency);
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
    return node.map(found -> new NodeRecords(lookup.name(), found, ttl, null)).orElse(null);
  }

  /**
   * Looks up a node of a linked datacenter. Nodes arrive with their services, and another agent may
   * have returned this name, so an unknown name starts a scan (rule X4).
   */
  private @Nullable NameRecords remoteNode(
      String name, RemoteDatacenter remote, Zone.Lookup lookup) {

    Optional<NodeEntry> node = remote.catalog().node(name);
    if (node.isPresent()) {
      // Use the datacenter's freshness, since this node is known even if the full node list isn't.
      lookup.read().add(remote.freshness());
      return new NodeRecords(lookup.name(), node.get(), ttl, CacheDependency.of(remote));
    }
    lookup.read().add(remote.catalog().freshness());
    lookup.loads().startAllLinked();
    String suffix = "." + Names.lowerCase(name);
    boolean above =
        remote.catalog().nodes().stream()
            .anyMatch(one -> Names.lowerCase(one.name()).endsWith(suffix));
    return lookup.withoutRecords(above);
  }

  /** Returns the records of a name of kind {@code addr}, which encodes the address. */
  @Nullable NameRecords address(ConsulName name, Zone.Lookup lookup) {
    if (name.labels().isEmpty()) {
      return NameRecords.NONE;
    }
    IpAddress ip = name.labels().size() == 1 ? IpAddress.parseHex(name.labels().get(0)) : null;
    return ip == null ? null : new AddressRecords(lookup.name(), ip, ttl, true);
  }
}
