package io.paceline.catalog.failover;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Failover;
import io.paceline.catalog.ForwardedLookups;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteCatalogs;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.watch.CatalogRelay;
import io.paceline.catalog.watch.CatalogWatches;
import io.paceline.concurrent.SharedThreads;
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
 * A local catalog together with the linked datacenters. While no datacenter can be linked, its
 * snapshots are the local catalog's own. It has no thread: watches are woken by the thread that
 * made a change or starts a watch. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // both sources replace their state only when it changes
public final class LinkedCatalog implements ServiceCatalog, AutoCloseable {
  private static final Duration LOAD_MAX = Duration.ofSeconds(1);

  private final ServiceCatalog local;
  private final RemoteCatalogs remotes;
  private final CatalogWatches watches = new CatalogWatches();
  private final List<Subscription> sources = new ArrayList<>();

  /** Null as long as the snapshots are the local ones. */
  private final AtomicReference<@Nullable Snapshot> latest = new AtomicReference<>();

  private LinkedCatalog(ServiceCatalog local, RemoteCatalogs remotes) {
    this.local = local;
    this.remotes = remotes;
  }

  /** Follows both sources until it is closed. */
  public static LinkedCatalog of(ServiceCatalog local, RemoteCatalogs remotes) {
    LinkedCatalog linked = new LinkedCatalog(local, remotes);
    linked.sources.add(
        local.watchLoaded(
            new CatalogRelay(linked::publish, linked.watches::delivered), Runnable::run));
    linked.sources.add(remotes.watch(linked::publish, Runnable::run));
    return linked;
  }

  @Override
  public CatalogSnapshot snapshot() {
    while (true) {
      Snapshot last = latest.get();
      CatalogSnapshot own = local.snapshot();
      Freshness complete = remotes.freshness();
      List<RemoteDatacenter> linked = remotes.datacenters();
      if (last == null && linked.isEmpty() && complete.isCurrent()) {
        return own;
      }
      boolean sameRemotes =
          last != null && last.remotes == linked && last.remotesFreshness == complete;
      if (last != null && sameRemotes && last.local == own) {
        return last;
      }
      long remoteChanges = (last == null ? 0 : last.remoteChanges) + (sameRemotes ? 0 : 1);
      Snapshot next = new Snapshot(own, linked, complete, remoteChanges);
      if (latest.compareAndSet(last, next)) {
        return next;
      }
    }
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return local.caughtUp();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return local.ready();
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    watches.requireOpen();
    CompletableFuture<Void> here = local.load(service);
    if (here.isDone()) {
      return remotes.importService(service);
    }
    // A member that has not joined yet does not know whether its pool has gateways.
    CompletableFuture<Void> both = here.thenCompose(loaded -> remotes.importService(service));
    return SharedThreads.completeAfter(LOAD_MAX, both, null)
        .thenApplyAsync(loaded -> null, SharedThreads.EXECUTOR);
  }

  @Override
  public CompletableFuture<Void> loadLocal(String service) {
    return local.loadLocal(service);
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return local.forwardedLookups();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    local.requestProbe(entry);
  }

  @Override
  public Subscription retain(String service) {
    return local.retain(service);
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    publishPending();
    Subscription watch = watches.watch(service, listener, executor);
    return watch.and(local.retain(service)).and(remotes.retain(service));
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watchLoaded(listener, executor).and(retain(LISTS));
  }

  @Override
  public Subscription watchLoaded(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    publishPending();
    return watches.watchAll(listener, executor);
  }

  @Override
  public void close() {
    sources.forEach(Subscription::close);
    watches.close();
  }

  /**
   * {@link #snapshot} reads the sources, so it has a change before the watches have it. A new watch
   * must not start with an older state than its caller has already seen.
   */
  private void publishPending() {
    if (watches.snapshot() != snapshot()) {
      publish();
    }
  }

  private synchronized void publish() {
    watches.publish(snapshot());
  }

  private record Snapshot(
      CatalogSnapshot local,
      List<RemoteDatacenter> remotes,
      Freshness remotesFreshness,
      long remoteChanges)
      implements CatalogSnapshot {

    @Override
    public long version() {
      return local.version() + remoteChanges;
    }

    @Override
    public Freshness freshness() {
      return local.freshness();
    }

    @Override
    public Freshness sourceFreshness() {
      return local.sourceFreshness();
    }

    @Override
    public Failover.Permission failover(String service) {
      return local.failover(service);
    }

    @Override
    public Freshness nodeFreshness(String name) {
      return local.nodeFreshness(name);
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
    public Collection<ServiceView> unknownServices() {
      return local.unknownServices();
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
}
