package io.paceline.catalog.front;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.common.concurrent.CoalescedTask;
import io.paceline.common.concurrent.SharedThreads;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the watches of a {@link ServiceCatalog}. After each change of the catalog, each watch
 * delivers the differences to its listener.
 *
 * <p>Events are never queued. A watch stores the last view that it delivered. When it runs on the
 * listener's executor, it compares that view with the newest one. A slow listener therefore
 * receives fewer, coalesced events, and a blocked listener costs only one object.
 *
 * <p>Thread-safe. {@link #onChange} looks up one view per watch, and runs no listener unless its
 * executor is direct.
 */
@SuppressWarnings("ReferenceEquality") // snapshots and views are replaced only when they change
final class CatalogWatches {
  private final Supplier<CatalogSnapshot> catalog;
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<Void>> awaitingReady = ConcurrentHashMap.newKeySet();
  private final Queue<CoalescedTask> due = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  /** The snapshot that the watches deliver; written under the lock. */
  private volatile CatalogSnapshot current;

  CatalogWatches(Supplier<CatalogSnapshot> catalog) {
    this.catalog = catalog;
    this.current = catalog.get();
  }

  /** Implements {@link ServiceCatalog#ready}. */
  @SuppressWarnings("CollectionUndefinedEquality") // each call has its own future
  CompletableFuture<Void> ready() {
    CompletableFuture<Void> ready = new CompletableFuture<>();
    // Added before the checks, so that a concurrent change or close sees it.
    awaitingReady.add(ready);
    var unused = ready.whenComplete((done, failure) -> awaitingReady.remove(ready));
    if (isReady(catalog.get())) {
      ready.complete(null);
    } else if (closed) {
      endWaitsForReady(catalog.get());
    }
    return ready;
  }

  private static boolean isReady(CatalogSnapshot snapshot) {
    return !snapshot.sourceFreshness().isUnknown();
  }

  private void endWaitsForReady(CatalogSnapshot last) {
    for (CompletableFuture<Void> ready : awaitingReady) {
      if (isReady(last)) {
        SharedThreads.complete(ready, null);
      } else {
        SharedThreads.fail(ready, new IllegalStateException("the catalog is closed"));
      }
    }
  }

  /**
   * Reads the catalog, and wakes the watches whose service has changed. The lock is not held during
   * the wake-up, because a direct executor runs its listener on this thread, and that listener must
   * not block another source.
   */
  void onChange() {
    findDueWatches();
    for (CoalescedTask task = due.poll(); task != null; task = due.poll()) {
      task.wake();
    }
  }

  private synchronized void findDueWatches() {
    CatalogSnapshot snapshot = catalog.get();
    if (snapshot == current) {
      return;
    }
    current = snapshot; // set before waking any watch, so that the watch sees it
    if (isReady(snapshot)) {
      endWaitsForReady(snapshot);
    }
    for (Watch watch : watches) {
      if (watch.isAffectedBy(snapshot)) {
        due.add(watch.task);
      }
    }
  }

  /**
   * Applies a change that has not been announced yet. A lookup reads the sources, so it sees a
   * change before {@link #onChange} is called. A new watch must not start with an older state than
   * its caller has already seen.
   */
  private void catchUp() {
    if (current != catalog.get()) {
      onChange();
    }
  }

  /**
   * Completes when every listener has processed all changes so far. See {@link CoalescedTask#flush}
   * for slow listeners. Never fails; chained code must not block.
   */
  CompletableFuture<Void> delivered() {
    return CompletableFuture.allOf(
        watches.stream()
            .map(watch -> watch.task.flush())
            .filter(flushed -> !flushed.isDone())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Starts a watch of one service; see {@link ServiceCatalog#watch}. */
  Subscription watch(String service, ServiceListener listener, Executor executor) {
    requireNonNull(service, "service");
    requireNonNull(listener, "listener");
    return start(new ServiceWatch(service, listener, executor));
  }

  /** Starts a watch of all snapshots; see {@link ServiceCatalog#watchAll}. */
  Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    requireNonNull(listener, "listener");
    return start(new SnapshotWatch(listener, executor));
  }

  private Watch start(Watch watch) {
    catchUp();
    watches.add(watch); // added before the first run, so that no snapshot is missed
    watch.task.wake();
    return watch;
  }

  /** Closes every watch, and ends every wait for {@link #ready}. */
  void close() {
    closed = true;
    endWaitsForReady(catalog.get());
    watches.forEach(Watch::close);
  }

  /**
   * A subscription of one listener. The thread of a source wakes it, and {@link CoalescedTask} runs
   * it on the listener's executor. The listener never runs concurrently, and each wake-up is
   * followed by a read of the snapshot that caused it or a newer one.
   */
  private abstract class Watch implements Subscription {
    final CoalescedTask task;

    Watch(String listenerName, Executor executor) {
      task = new CoalescedTask(listenerName, this::deliver, executor);
    }

    /** Returns whether the watch must run for a new snapshot. Called under the lock. */
    abstract boolean isAffectedBy(CatalogSnapshot snapshot);

    abstract void deliver();

    @Override
    public void close() {
      task.close();
      watches.remove(this);
    }
  }

  private final class ServiceWatch extends Watch {

    private final String service;
    private final ServiceListener listener;

    /** The last view that {@link #findDueWatches} has compared; accessed only under its lock. */
    private @Nullable ServiceView published;

    /** The last delivered view; accessed only by the running task. */
    private @Nullable ServiceView delivered;

    ServiceWatch(String service, ServiceListener listener, Executor executor) {
      super("a listener of service " + service, executor);
      this.service = service;
      this.listener = listener;
    }

    @Override
    boolean isAffectedBy(CatalogSnapshot snapshot) {
      ServiceView before = published;
      published = Failover.preferred(snapshot, service, Failover.ANY);
      return before == null || differs(before, published);
    }

    @Override
    void deliver() {
      ServiceView view = Failover.preferred(current, service, Failover.ANY);
      ServiceView before = delivered;
      delivered = view;
      if (before == null || !before.freshness().equals(view.freshness())) {
        emit(CatalogEvent.Current.of(service, view));
      } else if (differs(before, view)) {
        Difference.ofService(before, view).forEach(change -> emit(event(change)));
      }
    }

    private CatalogEvent event(Difference<ServiceEntry> change) {
      if (change.after() == null) {
        return CatalogEvent.Deregistered.of(service, change.latest());
      }
      return change.before() == null
          ? CatalogEvent.Registered.of(service, change.latest())
          : CatalogEvent.Updated.of(service, change.latest());
    }

    private void emit(CatalogEvent event) {
      task.call(() -> listener.onEvent(event));
    }

    /**
     * Compares two views by content where necessary, because each lookup of a service without
     * usable instances may return a new view.
     */
    private static boolean differs(ServiceView a, ServiceView b) {
      boolean sameEntries = a.entries() == b.entries() || (a.isEmpty() && b.isEmpty());
      return !sameEntries || !a.freshness().equals(b.freshness());
    }
  }

  /** A watch of the whole catalog. It delivers the newest snapshot and skips older ones. */
  private final class SnapshotWatch extends Watch {

    private final Consumer<? super CatalogSnapshot> listener;

    /** The last delivered snapshot; accessed only by the running task. */
    private @Nullable CatalogSnapshot delivered;

    SnapshotWatch(Consumer<? super CatalogSnapshot> listener, Executor executor) {
      super("a listener of the catalog", executor);
      this.listener = listener;
    }

    @Override
    boolean isAffectedBy(CatalogSnapshot snapshot) {
      return true;
    }

    @Override
    void deliver() {
      CatalogSnapshot snapshot = current;
      if (snapshot != delivered) {
        delivered = snapshot;
        task.call(() -> listener.accept(snapshot));
      }
    }
  }
}
