package io.paceline.catalog.internal.source;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.concurrent.Futures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A source that serves the most recently published snapshot and does no on-demand loading. The
 * initial snapshot is empty and marked as current. Other sources use this class to manage their
 * snapshot and listeners.
 *
 * <p>Only one thread at a time may publish. All other methods are thread-safe.
 */
public final class MemorySource implements SnapshotSource {
  private final List<SourceListener> listeners = new CopyOnWriteArrayList<>();
  private volatile CatalogSnapshot current = new SnapshotBuilder().snapshot();

  /** Replaces the snapshot and notifies the listeners. */
  public void publish(CatalogSnapshot snapshot) {
    current = snapshot;
    notifyListeners();
  }

  /**
   * Notifies the listeners without publishing a new snapshot. Call this when a request is no longer
   * pending.
   */
  public void notifyListeners() {
    for (SourceListener listener : listeners) {
      listener.onChange().run();
    }
  }

  /**
   * Returns a future that completes when all listeners have {@linkplain SourceListener#delivered
   * delivered} the snapshots published so far. The future never fails, and its callbacks must not
   * block.
   */
  public CompletableFuture<Void> delivered() {
    return CompletableFuture.allOf(
        listeners.stream()
            .map(listener -> listener.delivered().get())
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public CatalogSnapshot snapshot() {
    return current;
  }

  @Override
  public Subscription subscribe(SourceListener listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public boolean request(String service) {
    return false;
  }

  @Override
  public Subscription retain(String service) {
    return () -> {};
  }

  @Override
  public boolean requestAll() {
    return false;
  }

  @Override
  public Subscription retainAll() {
    return () -> {};
  }

  @Override
  public CompletableFuture<Void> caughtUp() {
    return Futures.DONE;
  }

  @Override
  public Optional<ForwardedLookups> forwardedLookups() {
    return Optional.empty();
  }

  @Override
  public void requestProbe(ServiceEntry entry) {}

  @Override
  public void close() {}
}
