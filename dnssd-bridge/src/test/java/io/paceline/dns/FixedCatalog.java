package io.paceline.dns;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.Suspicion;
import io.paceline.validation.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A catalog whose content the test puts in by hand. It keeps the contract on which responses may be
 * cached: a change replaces the view of its own service and no other.
 */
public final class FixedCatalog implements ServiceCatalog {
  private record Snapshot(
      long version,
      Map<String, ServiceView> views,
      Map<String, NodeEntry> byName,
      Freshness freshness)
      implements CatalogSnapshot {
    @Override
    public ServiceView service(String name) {
      return views.getOrDefault(name, ServiceView.of(name, List.of(), freshness));
    }

    @Override
    public Collection<ServiceView> services() {
      return views.values();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return Optional.ofNullable(byName.get(name));
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return byName.values();
    }
  }

  private volatile Snapshot snapshot = new Snapshot(0, ordered(), ordered(), Freshness.CURRENT);

  /** What a load waits for. */
  public volatile CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);

  @Override
  public CompletableFuture<Void> load(String service) {
    return loaded;
  }

  private static <T> Map<String, T> ordered() {
    return new TreeMap<>(Comparator.comparing(Names::lowerCase));
  }

  private static <T> Map<String, T> copy(Map<String, T> map) {
    Map<String, T> copy = ordered();
    copy.putAll(map);
    return copy;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return snapshot;
  }

  public void freshness(Freshness value) {
    Map<String, ServiceView> views = copy(snapshot.views());
    views.replaceAll((name, view) -> view.withFreshness(value));
    snapshot = new Snapshot(snapshot.version() + 1, views, snapshot.byName(), value);
  }

  public FixedCatalog node(String name, String address, Map<String, String> meta) {
    return node(NodeEntry.builder(name, address, "dc1").meta(meta).build());
  }

  FixedCatalog node(NodeEntry node) {
    Map<String, NodeEntry> nodes = copy(snapshot.byName());
    nodes.put(node.name(), node);
    snapshot = new Snapshot(snapshot.version() + 1, snapshot.views(), nodes, snapshot.freshness());
    return this;
  }

  /** Adds an instance, or replaces the one with the same node and id. */
  public FixedCatalog instance(ServiceInstance.Builder builder) {
    return instance(builder, Suspicion.NONE);
  }

  public FixedCatalog instance(ServiceInstance.Builder builder, Suspicion suspicion) {
    ServiceInstance instance = builder.build();
    NodeEntry node = snapshot.node(instance.node().orElseThrow()).orElseThrow();
    return replace(instance, List.of(ServiceEntry.of(instance, node, suspicion)));
  }

  public FixedCatalog remove(ServiceInstance instance) {
    return replace(instance, List.of());
  }

  private FixedCatalog replace(ServiceInstance old, List<ServiceEntry> by) {
    List<ServiceEntry> entries = new ArrayList<>(snapshot.service(old.service()).entries());
    entries.removeIf(
        e ->
            e.instance().id().equals(old.id()) && e.node().name().equals(old.node().orElseThrow()));
    entries.addAll(by);
    entries.sort(
        Comparator.comparing((ServiceEntry e) -> e.node().name())
            .thenComparing(e -> e.instance().id()));
    Map<String, ServiceView> views = copy(snapshot.views());
    if (entries.isEmpty()) {
      views.remove(old.service());
    } else {
      views.put(old.service(), ServiceView.of(old.service(), entries, snapshot.freshness()));
    }
    snapshot = new Snapshot(snapshot.version() + 1, views, snapshot.byName(), snapshot.freshness());
    return this;
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    ServiceView now = lookup(service);
    executor.execute(() -> listener.onEvent(CatalogEvent.Current.of(service, now)));
    return () -> {};
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    throw new UnsupportedOperationException("not used by these tests");
  }
}
