package io.paceline.dns.internal.mdns;

import static java.util.Objects.requireNonNull;

import io.netty.util.NetUtil;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.hash.RendezvousRank;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.InstanceName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides which discovered instances this node should import. Instances that a member has already
 * published or registered are skipped. If several nodes see the same instance, rendezvous hashing
 * picks the importer. This class does not register anything itself. Not thread-safe.
 */
final class ImportCandidates {
  /**
   * The maximum number of hosts to remember. Twice the instance limit, to leave room for hosts that
   * have left.
   */
  private static final int MAX_MEMBER_HOSTS = 2 * Browser.MAX_INSTANCES;

  /** Matches the suffix appended to a host name after a conflict. */
  private static final Pattern ATTEMPT = Pattern.compile("-[0-9]+(?=\\.local\\.$)");

  private final String node;

  /**
   * Hosts known to be cluster members, in LRU order. They are remembered because a crashed member's
   * mDNS records outlive its catalog entries.
   */
  private final Set<String> memberHosts =
      Collections.newSetFromMap(new LinkedHashMap<>(16, 0.75f, true));

  ImportCandidates(String node) {
    this.node = node;
  }

  /** Records that a host name on the link belongs to a cluster member. */
  void addMemberHost(String host) {
    memberHosts.add(Names.lowerCase(host));
    if (memberHosts.size() > MAX_MEMBER_HOSTS) {
      memberHosts.remove(memberHosts.iterator().next());
    }
  }

  /** Returns the instances that this node should register. */
  List<DiscoveredInstance> select(List<DiscoveredInstance> onLink, CatalogSnapshot catalog) {
    Map<String, Registered> services = new HashMap<>();
    onLink.forEach(
        discovered ->
            services.computeIfAbsent(discovered.service(), s -> new Registered(catalog, s)));
    boolean anyUnrecognized =
        onLink.stream()
            .anyMatch(
                discovered ->
                    hasDefaultHost(discovered) && !memberHosts.contains(discovered.host()));
    Set<String> hostLabels = anyUnrecognized ? hostLabels(catalog) : Set.of();
    for (DiscoveredInstance discovered : onLink) {
      if (memberHosts.contains(discovered.host())
          || hostLabels.contains(discovered.host())
          || hostLabels.contains(ATTEMPT.matcher(discovered.host()).replaceFirst(""))
          || requireNonNull(services.get(discovered.service())).isOriginalOf(discovered)) {
        addMemberHost(discovered.host());
      }
    }
    return onLink.stream()
        .filter(discovered -> !mayBeFromCluster(discovered, catalog))
        .filter(
            discovered ->
                !requireNonNull(services.get(discovered.service())).hasPrecedenceOver(discovered))
        .toList();
  }

  /**
   * Returns whether a member may have published the instance. Until the catalog is complete, any
   * Paceline process on the link may be a member.
   */
  private boolean mayBeFromCluster(DiscoveredInstance instance, CatalogSnapshot catalog) {
    return memberHosts.contains(instance.host())
        || instance.host().startsWith(Publications.ADDRESS_HOST_PREFIX)
        || (hasDefaultHost(instance) && catalog.freshness().isUnknown());
  }

  private static boolean hasDefaultHost(DiscoveredInstance instance) {
    return instance.host().startsWith(Publications.HOST_PREFIX)
        && !instance.host().startsWith(Publications.ADDRESS_HOST_PREFIX);
  }

  private static Set<String> hostLabels(CatalogSnapshot catalog) {
    return catalog.nodes().stream()
        .map(each -> Names.lowerCase(Publications.hostLabel(each.name())) + ".local.")
        .collect(Collectors.toSet());
  }

  /** The instances already in the catalog for a given service. */
  private final class Registered {
    /** Non-imported instances, grouped by the mDNS label that their members would ask for. */
    private final Map<String, List<ServiceEntry>> originals = new HashMap<>();

    private final Set<String> importedByPeer = new HashSet<>();

    Registered(CatalogSnapshot catalog, String service) {
      catalog.service(service).entries().stream()
          .collect(Collectors.groupingBy(entry -> entry.node().name()))
          .values()
          .forEach(this::addNode);
    }

    private void addNode(List<ServiceEntry> entries) {
      List<String> labels = InstanceName.of(entries);
      for (int i = 0; i < entries.size(); i++) {
        ServiceEntry entry = entries.get(i);
        String id = entry.instance().id();
        if (!Origin.Kind.MDNS.marks(entry.instance())) {
          originals.computeIfAbsent(labels.get(i), _ -> new ArrayList<>()).add(entry);
        } else if (RendezvousRank.of(node, id, List.of(entry.node().name())) > 0) {
          importedByPeer.add(id);
        }
      }
    }

    /**
     * Returns whether the discovered instance was published from one of these catalog entries, even
     * if its publisher uses a custom host name or a different network.
     */
    boolean isOriginalOf(DiscoveredInstance instance) {
      return originals.getOrDefault(instance.label(), List.of()).stream()
          .filter(entry -> hasSamePort(entry, instance))
          .anyMatch(
              entry -> entry.instance().address().isEmpty() || hasSameAddress(entry, instance));
    }

    boolean hasPrecedenceOver(DiscoveredInstance instance) {
      return importedByPeer.contains(instance.id())
          || originals.values().stream()
              .flatMap(List::stream)
              .anyMatch(entry -> hasSamePort(entry, instance) && hasSameAddress(entry, instance));
    }
  }

  private static boolean hasSamePort(ServiceEntry entry, DiscoveredInstance instance) {
    return entry.instance().port() == instance.port()
        && entry.instance().transport() == instance.transport();
  }

  private static boolean hasSameAddress(ServiceEntry entry, DiscoveredInstance instance) {
    return instance.address().equals(NetUtil.createInetAddressFromIpAddressString(entry.address()))
        || Names.equal(instance.host(), entry.address() + ".");
  }
}
