package io.paceline.catalog.watch;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.PersistentSnapshot;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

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
  private volatile CatalogSnapshot current = PersistentSnapshot.EMPTY;

  /** The last published snapshot; initially an empty catalog with version 0. */
  @Override
  public CatalogSnapshot snapshot() {
    return current;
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
   * Starts a watch; see {@link ServiceCatalog#watch}.
   *
   * @param executor must run tasks on another thread; a direct executor would run the listener on
   *     the publisher's thread
   */
  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    requireNonNull(service, "service");
    requireNonNull(listener, "listener");
    Watch watch = new Watch(service, listener, executor, this::snapshot, watches::remove);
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
    SnapshotWatch watch =
        new SnapshotWatch(listener, executor, this::snapshot, wholeWatches::remove);
    wholeWatches.add(watch); // before the first run, so that no snapshot falls between the two
    watch.wake();
    return watch;
  }

  /** Closes every watch. */
  @Override
  public void close() {
    wholeWatches.forEach(SnapshotWatch::close);
    watches.forEach(Watch::close);
  }
}
