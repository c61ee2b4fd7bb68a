package io.paceline.catalog.source;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.Failover;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.concurrent.Futures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A source that shows the last snapshot that its owner has published, and loads nothing on demand.
 * It starts empty and current. Other sources use one to hold their snapshot and their listeners.
 *
 * <p>One thread at a time may publish. The other methods are thread-safe.
 */
public final class MemorySource implements CatalogSource {
  private final List<SourceListener> listeners = new CopyOnWriteArrayList<>();
  private volatile CatalogSnapshot current = new SnapshotBuilder().snapshot();

  /** Replaces the snapshot, and then notifies the listeners. */
  public void publish(CatalogSnapshot snapshot) {
    current = snapshot;
    notifyListeners();
  }

  /** Notifies the listeners without a new snapshot, because an answer is no longer pending. */
  public void notifyListeners() {
    for (SourceListener listener : listeners) {
      listener.onChange().run();
    }
  }

  /**
   * Completes when all listeners have {@linkplain SourceListener#delivered delivered} the snapshots
   * that were published so far. Never fails; chained code must not block.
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
  public Failover.Permission failover(String service) {
    return Failover.Permission.ALLOWED;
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
