package io.paceline.testing.fakes;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.MemorySource;
import io.paceline.catalog.source.RemoteCatalogs;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A fake local catalog (dc1) and linked datacenters for a test to populate. In datacenter dcN,
 * instances run on node {@code n} at 10.0.0.N. Only one thread may modify this object.
 */
public final class FakeDatacenters implements RemoteCatalogs {
  /** The placeholder name recorded when all services are requested. */
  public static final String ALL = "(all services)";

  private record Remote(
      String name,
      CatalogSnapshot catalog,
      Freshness freshness,
      boolean allowsFailover,
      Duration roundTrip,
      int members,
      List<String> gateways,
      List<String> via)
      implements RemoteDatacenter {
    @Override
    public boolean mayHave(String service) {
      return !catalog.service(service).isEmpty();
    }

    @Override
    public Map<String, List<String>> directory() {
      Map<String, List<String>> tags = new TreeMap<>();
      catalog
          .services()
          .forEach(view -> tags.put(view.service(), view.entries().get(0).instance().tags()));
      return tags;
    }

    @Override
    public Freshness directoryFreshness() {
      return freshness;
    }
  }

  /** The names of the services that have been requested for import. */
  public final Set<String> imported = ConcurrentHashMap.newKeySet();

  /** The names of the services that currently have an open subscription. */
  public final List<String> retained = new CopyOnWriteArrayList<>();

  private final Map<String, SnapshotBuilder> builders = new TreeMap<>();

  private final Set<String> excluded = new HashSet<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final MemorySource local = new MemorySource();
  private volatile List<RemoteDatacenter> remotes = List.of();
  private volatile Freshness freshness = Freshness.CURRENT;
  private volatile CompletableFuture<Void> imports = CompletableFuture.completedFuture(null);

  /** A real catalog backed by these fake datacenters. */
  public final CatalogFront catalog = over(local);

  /** Returns a catalog that combines the given local source with these linked datacenters. */
  public CatalogFront over(CatalogSource source) {
    return CatalogFront.open(source, this);
  }

  /** Returns a builder for a {@code web} instance with the given health. */
  public static ServiceInstance.Builder web(HealthStatus health) {
    return ServiceInstance.builder("web")
        .port(80)
        .checks(List.of(CheckReport.builder("c", health).build()));
  }

  /** Adds or replaces an instance. Datacenters are linked in the order of their names. */
  public FakeDatacenters put(String datacenter, ServiceInstance.Builder instance) {
    NodeEntry node =
        NodeEntry.builder("n", "10.0.0." + datacenter.substring(2), datacenter).build();
    builder(datacenter).putNode(node);
    builder(datacenter).put(ServiceEntry.of(instance.build(), node));
    return publish();
  }

  public FakeDatacenters remove(String datacenter, String service) {
    builder(datacenter).replace(service, List.of());
    return publish();
  }

  public FakeDatacenters cut(String datacenter) {
    SnapshotBuilder builder = builder(datacenter);
    for (ServiceView view : builder.snapshot().services()) {
      view.entries().forEach(entry -> builder.put(entry.asStale()));
    }
    builder.freshness(
        Cause.UNAVAILABLE.stale(System.nanoTime(), "datacenter " + datacenter + " is unreachable"));
    return publish();
  }

  public FakeDatacenters unlink(String datacenter) {
    builders.remove(datacenter);
    return publish();
  }

  /** Takes a datacenter out of the failover order. */
  public FakeDatacenters exclude(String datacenter) {
    excluded.add(datacenter);
    return publish();
  }

  /** Sets the freshness of the list of linked datacenters. */
  public FakeDatacenters freshness(Freshness value) {
    freshness = value;
    return publish();
  }

  /** Sets the freshness of one datacenter's catalog. */
  public FakeDatacenters freshness(String datacenter, Freshness value) {
    builder(datacenter).freshness(value);
    return publish();
  }

  /** Links a datacenter. Imports stay pending until the test completes the returned future. */
  public CompletableFuture<Void> linkSlowly(String datacenter) {
    imports = new CompletableFuture<>();
    var unused = imports.thenRun(() -> listeners.forEach(Runnable::run));
    builder(datacenter);
    publish();
    return imports;
  }

  private SnapshotBuilder builder(String datacenter) {
    return builders.computeIfAbsent(datacenter, name -> new SnapshotBuilder());
  }

  private FakeDatacenters publish() {
    local.publish(builder("dc1").snapshot());
    remotes = builders.keySet().stream().skip(1).map(this::remote).toList();
    listeners.forEach(Runnable::run);
    return this;
  }

  private RemoteDatacenter remote(String name) {
    return new Remote(
        name,
        builder(name).snapshot(),
        builder(name).snapshot().freshness(),
        !excluded.contains(name),
        Duration.ZERO,
        1,
        List.of(),
        List.of());
  }

  @Override
  public Freshness freshness() {
    return freshness;
  }

  @Override
  public List<RemoteDatacenter> datacenters() {
    return remotes;
  }

  @Override
  public boolean request(String service) {
    if (!remotes.isEmpty() || !freshness.isCurrent()) {
      imported.add(service);
    }
    return !imports.isDone();
  }

  @Override
  public Subscription retain(String service) {
    retained.add(service);
    return () -> retained.remove(service);
  }

  @Override
  public boolean requestAll() {
    return request(ALL);
  }

  @Override
  public Subscription retainAll() {
    return retain(ALL);
  }

  @Override
  public Subscription subscribe(Runnable onChange) {
    listeners.add(onChange);
    return () -> listeners.remove(onChange);
  }
}
