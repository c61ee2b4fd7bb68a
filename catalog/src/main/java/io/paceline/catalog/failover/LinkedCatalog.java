package io.paceline.catalog.failover;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteCatalogs;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A local catalog together with the linked datacenters. Until a datacenter is linked, its snapshots
 * are the local catalog's own. It has no thread: watches are woken by the thread that made a
 * change. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // both sources replace their state only when it changes
public final class LinkedCatalog implements ServiceCatalog, AutoCloseable {
  private final ServiceCatalog local;
  private final RemoteCatalogs remotes;
  private final CatalogWatches watches = new CatalogWatches();
  private final List<Subscription> sources = new ArrayList<>();

  /** Null until a datacenter is linked. */
  private final AtomicReference<@Nullable Snapshot> latest = new AtomicReference<>();

  private LinkedCatalog(ServiceCatalog local, RemoteCatalogs remotes) {
    this.local = local;
    this.remotes = remotes;
  }

  /**
   * Follows both sources until it is closed.
   *
   * @param local its snapshots must contain all of its services
   */
  public static LinkedCatalog of(ServiceCatalog local, RemoteCatalogs remotes) {
    LinkedCatalog linked = new LinkedCatalog(local, remotes);
    linked.sources.add(local.watchAll(changed -> linked.publish(), Runnable::run));
    linked.sources.add(remotes.watch(linked::publish, Runnable::run));
    return linked;
  }

  @Override
  public CatalogSnapshot snapshot() {
    while (true) {
      Snapshot last = latest.get();
      CatalogSnapshot own = local.snapshot();
      List<RemoteDatacenter> linked = remotes.datacenters();
      if (last == null && linked.isEmpty()) {
        return own;
      }
      if (last != null && last.local == own && last.unmarked == linked) {
        return last;
      }
      Snapshot next =
          last == null
              ? new Snapshot(own, linked, marked(linked, List.of()), 1)
              : last.next(own, linked);
      if (latest.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  @Override
  public Duration staleness() {
    return local.staleness();
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return local.caughtUp();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    CompletableFuture<Void> here = local.load(service);
    if (remotes.datacenters().isEmpty()) {
      return here;
    }
    CompletableFuture<Void> there = remotes.importService(service);
    return here.isDone() ? there : CompletableFuture.allOf(here, there);
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    Subscription watch = watches.watch(service, listener, executor);
    Subscription imported = remotes.retain(service);
    return () -> {
      watch.close();
      imported.close();
    };
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watches.watchAll(listener, executor);
  }

  @Override
  public void close() {
    sources.forEach(Subscription::close);
    watches.close();
  }

  private synchronized void publish() {
    watches.publish(snapshot());
  }

  private static List<RemoteDatacenter> marked(
      List<RemoteDatacenter> linked, List<RemoteDatacenter> before) {
    return linked.stream()
        .map(one -> one.isStale() ? StaleDatacenter.of(one, before) : one)
        .toList();
  }

  private record Snapshot(
      CatalogSnapshot local,
      List<RemoteDatacenter> unmarked,
      List<RemoteDatacenter> remotes,
      long remoteChanges)
      implements CatalogSnapshot {

    Snapshot next(CatalogSnapshot own, List<RemoteDatacenter> linked) {
      return linked == unmarked
          ? new Snapshot(own, linked, remotes, remoteChanges)
          : new Snapshot(own, linked, marked(linked, remotes), remoteChanges + 1);
    }

    @Override
    public long version() {
      return local.version() + remoteChanges;
    }

    @Override
    public Freshness freshness() {
      return local.freshness();
    }

    @Override
    public ServiceView service(String name) {
      return local.service(name);
    }

    @Override
    public Collection<ServiceView> services() {
      return local.services();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return local.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return local.nodes();
    }
  }

  /** A datacenter whose link is down, with every entry marked stale. Immutable. */
  private record StaleDatacenter(RemoteDatacenter source, CatalogSnapshot catalog)
      implements RemoteDatacenter {

    /**
     * Marks the entries of a datacenter.
     *
     * @param before an earlier result is reused if it is among these and has the same content
     */
    static StaleDatacenter of(RemoteDatacenter source, List<RemoteDatacenter> before) {
      for (RemoteDatacenter one : before) {
        if (one instanceof StaleDatacenter known && known.source.catalog() == source.catalog()) {
          return new StaleDatacenter(source, known.catalog);
        }
      }
      SnapshotBuilder marked = new SnapshotBuilder();
      marked.freshness(
          Freshness.stale(System.nanoTime(), "datacenter " + source.name() + " is unreachable"));
      source.catalog().nodes().forEach(marked::putNode);
      for (ServiceView view : source.catalog().services()) {
        view.entries().forEach(entry -> marked.put(entry.asStale()));
      }
      return new StaleDatacenter(source, marked.snapshot());
    }

    @Override
    public String name() {
      return source.name();
    }

    @Override
    public boolean isStale() {
      return source.isStale();
    }

    @Override
    public Duration roundTrip() {
      return source.roundTrip();
    }

    @Override
    public int members() {
      return source.members();
    }

    @Override
    public List<String> gateways() {
      return source.gateways();
    }

    @Override
    public List<String> via() {
      return source.via();
    }
  }
}
