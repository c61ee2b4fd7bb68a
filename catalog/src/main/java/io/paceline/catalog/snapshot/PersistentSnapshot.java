package io.paceline.catalog.snapshot;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.collect.AsciiTrie;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** A snapshot that shares what did not change with its predecessor; see {@link SnapshotBuilder}. */
public final class PersistentSnapshot implements CatalogSnapshot {
  public static final PersistentSnapshot EMPTY =
      new PersistentSnapshot(0, AsciiTrie.empty(), AsciiTrie.empty());

  private final long version;
  private final AsciiTrie<ServiceView> services;
  private final AsciiTrie<NodeEntry> nodes;

  PersistentSnapshot(long version, AsciiTrie<ServiceView> services, AsciiTrie<NodeEntry> nodes) {
    this.version = version;
    this.services = services;
    this.nodes = nodes;
  }

  AsciiTrie<ServiceView> serviceMap() {
    return services;
  }

  AsciiTrie<NodeEntry> nodeMap() {
    return nodes;
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public ServiceView service(String name) {
    ServiceView view = services.get(name);
    return view == null ? ServiceView.of(name, List.of()) : view;
  }

  @Override
  public Collection<ServiceView> services() {
    return services.values();
  }

  @Override
  public Optional<NodeEntry> node(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  @Override
  public Collection<NodeEntry> nodes() {
    return nodes.values();
  }
}
