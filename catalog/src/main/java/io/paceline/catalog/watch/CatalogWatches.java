package io.paceline.catalog.watch;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Failover;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.SharedThreads;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements the watches of a {@link ServiceCatalog}. The catalog publishes its snapshots here, and
 * each watch delivers the differences to its listener.
 *
 * <p>Events are never queued. A watch stores the last view that it delivered. When it runs on the
 * listener's executor, it compares that view with the newest one. A slow listener therefore
 * receives fewer, coalesced events, and a blocked listener costs only one object.
 *
 * <p>{@link #publish} must be called by a single thread, the publisher. It does not block, and
 * looks up one view per watch. All other methods are safe for use by many threads.
 */
public final class CatalogWatches implements ServiceCatalog, AutoCloseable {
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private final Set<SnapshotWatch> wholeWatches = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<Void>> awaitingReady = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private volatile CatalogSnapshot current = new SnapshotBuilder().snapshot();

  /** The last published snapshot; initially an empty catalog with version 0. */
  @Override
  public CatalogSnapshot snapshot() {
    return current;
  }

  @Override
  @SuppressWarnings("CollectionUndefinedEquality") // each call has its own future
  public CompletableFuture<Void> ready() {
    CompletableFuture<Void> ready = ServiceCatalog.super.ready();
    awaitingReady.add(ready); // before the check, so that a concurrent close finds it
    var unused = ready.whenComplete((done, failure) -> awaitingReady.remove(ready));
    if (closed) {
      endWait(ready);
    }
    return ready;
  }

  private void endWait(CompletableFuture<Void> ready) {
    if (current.sourceFreshness().isUnknown()) {
      SharedThreads.fail(ready, new IllegalStateException("the catalog is closed"));
    } else {
      SharedThreads.complete(ready, null);
    }
  }

  /** Makes a snapshot the current one and wakes the watches whose service differs. */
  public void publish(CatalogSnapshot snapshot) {
    current = snapshot; // before any wake-up: a watch that runs must find it
    for (Watch watch : watches) {
      watch.onPublished(snapshot);
    }
    wholeWatches.forEach(SnapshotWatch::wake);
  }

  /**
   * Completes when every listener has returned from the snapshots that were published so far, also
   * those behind a {@link CatalogRelay}. See {@link CoalescedTask#flush} for slow listeners. Never
   * fails; chained code must not block.
   */
  public CompletableFuture<Void> delivered() {
    return CompletableFuture.allOf(
        Stream.concat(
                watches.stream().map(watch -> watch.task.flush()),
                wholeWatches.stream().map(SnapshotWatch::flush))
            .filter(flushed -> !flushed.isDone())
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Starts a watch; see {@link ServiceCatalog#watch}.
   *
   * @param executor must run tasks on another thread; a direct executor would run the listener on
   *     the publisher's thread
   */
  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    requireNonNull(service, "service");
    requireNonNull(listener, "listener");
    Watch watch = new Watch(service, listener, executor);
    watches.add(watch); // before the first run, so that no snapshot falls between the two
    watch.wake();
    return watch;
  }

  /**
   * Watches the whole catalog. The listener first receives the current snapshot, then the newest
   * one after each change; intermediate snapshots may be skipped. It always runs on the executor,
   * as in {@link #watch}.
   */
  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    requireNonNull(listener, "listener");
    SnapshotWatch watch = new SnapshotWatch(listener, executor);
    wholeWatches.add(watch); // before the first run, so that no snapshot falls between the two
    watch.wake();
    return watch;
  }

  /**
   * For a lookup: a closed catalog would return its last instances indefinitely.
   *
   * @throws IllegalStateException if this is closed
   */
  public void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the catalog is closed");
    }
  }

  /** Closes every watch, and ends every wait for {@link #ready}. */
  @Override
  public void close() {
    closed = true;
    awaitingReady.forEach(this::endWait);
    wholeWatches.forEach(SnapshotWatch::close);
    watches.forEach(Watch::close);
  }

  /**
   * A watch of one service. The publisher's thread wakes it, and {@link CoalescedTask} runs it on
   * the listener's executor. The listener never runs concurrently, and each wake-up is followed by
   * a read of that snapshot or a newer one.
   */
  private final class Watch implements Subscription {

    private final String service;
    private final ServiceListener listener;
    private final CoalescedTask task;

    /** The last view compared by the publisher; confined to its thread. */
    private @Nullable ServiceView published;

    /** The last delivered view; accessed only by the running task. */
    private @Nullable ServiceView delivered;

    Watch(String service, ServiceListener listener, Executor executor) {
      this.service = service;
      this.listener = listener;
      this.task = new CoalescedTask("a listener of service " + service, this::deliver, executor);
    }

    void onPublished(CatalogSnapshot snapshot) {
      ServiceView view = snapshot.preferred(service, Failover.ANY);
      if (published == null || differs(published, view)) {
        published = view;
        wake();
      }
    }

    void wake() {
      task.wake();
    }

    private void deliver() {
      ServiceView view = current.preferred(service, Failover.ANY);
      ServiceView before = delivered;
      delivered = view;
      if (before == null || differs(before, view)) {
        CatalogEvent.between(service, before, view).forEach(this::emit);
      }
    }

    private void emit(CatalogEvent event) {
      task.call(() -> listener.onEvent(event));
    }

    /** Each lookup of a service without usable instances may return a new view. */
    @SuppressWarnings("ReferenceEquality") // a view is replaced only when something changed
    private static boolean differs(ServiceView a, ServiceView b) {
      boolean sameEntries = a.entries() == b.entries() || (a.isEmpty() && b.isEmpty());
      return !sameEntries || !a.freshness().equals(b.freshness());
    }

    @Override
    public void close() {
      task.close();
      watches.remove(this);
    }
  }

  /** A watch of the whole catalog. It delivers the newest snapshot and skips older ones. */
  private final class SnapshotWatch implements Subscription {

    private final Consumer<? super CatalogSnapshot> listener;
    private final CoalescedTask task;

    /** The last delivered snapshot; accessed only by the running task. */
    private @Nullable CatalogSnapshot delivered;

    SnapshotWatch(Consumer<? super CatalogSnapshot> listener, Executor executor) {
      this.listener = listener;
      this.task = new CoalescedTask("a listener of the catalog", this::deliver, executor);
    }

    void wake() {
      task.wake();
    }

    CompletableFuture<Void> flush() {
      return listener instanceof CatalogRelay relay
          ? task.flush().thenCompose(passedOn -> relay.delivered().get())
          : task.flush();
    }

    @SuppressWarnings("ReferenceEquality") // a snapshot is replaced only when something changed
    private void deliver() {
      CatalogSnapshot snapshot = current;
      if (snapshot != delivered) {
        delivered = snapshot;
        task.call(() -> listener.accept(snapshot));
      }
    }

    @Override
    public void close() {
      task.close();
      wholeWatches.remove(this);
    }
  }
}
