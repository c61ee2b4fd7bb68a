package io.paceline.consul.merge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.validation.Names;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A snapshot of the merged services and nodes. A "not found" result is only as fresh as the sources
 * that might own the name.
 *
 * @param freshness the freshness of the service and node lists
 * @param self the local member's name
 */
record MergedSnapshot(
    long version,
    CatalogSnapshot merged,
    CatalogSnapshot gossip,
    CatalogSnapshot consul,
    Ownership ownership,
    Freshness freshness,
    Freshness sourceFreshness,
    String self)
    implements CatalogSnapshot {
  /**
   * Returns the freshness of a node. A peer found only in gossip is not current until Consul's node
   * list has loaded, because Consul may have a different node with the same name.
   */
  @Override
  public Freshness nodeFreshness(String name) {
    if (consul.node(name).isPresent()) {
      return consul.nodeFreshness(name);
    }
    return Names.equal(name, self) && node(name).isPresent() ? Freshness.CURRENT : freshness;
  }

  @Override
  public ServiceView service(String name) {
    ServiceView view = merged.service(name);
    if (!view.isEmpty()) {
      return view;
    }
    ServiceView inGossip = gossip.service(name);
    ServiceView inConsul = consul.service(name);
    if (!inGossip.isEmpty() || !inConsul.isEmpty()) {
      return view;
    }
    Freshness ofGossip =
        ownership.of(name) == Ownership.Owner.CONSUL
            ? MemberCopies.freshnessOfAbsence(inGossip.freshness())
            : inGossip.freshness();
    return view.withFreshness(ofGossip.and(inConsul.freshness()).and(view.freshness()));
  }

  @Override
  public Collection<ServiceView> services() {
    return merged.services();
  }

  @Override
  public Collection<ServiceView> unknownServices() {
    Set<String> names = new TreeSet<>(Names.ORDER);
    for (CatalogSnapshot source : List.of(merged, gossip, consul)) {
      source.unknownServices().forEach(view -> names.add(view.service()));
    }
    return names.stream().map(this::service).filter(ServiceView::isUnknown).toList();
  }

  @Override
  public Optional<NodeEntry> node(String name) {
    return consul.node(name).or(() -> gossip.node(name));
  }

  @Override
  public Collection<NodeEntry> nodes() {
    return merged.nodes();
  }

  @Override
  public String toString() {
    return SnapshotBuilder.describe(this);
  }
}
