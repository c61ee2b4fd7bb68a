package io.paceline.catalog.internal.lookup;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts an application-supplied {@link ServiceCatalog} for use by choosers and servers. It
 * delegates all loads and watches, so it does not need to be closed. Probe requests are ignored
 * because the public interface does not support them, which leaves failure detection to the regular
 * gossip cycle.
 */
final class ForeignCatalog extends DefaultServiceCatalog {
  private static final Duration KEEP_ALL = Duration.ofMinutes(1);

  private final ServiceCatalog catalog;

  /** Completes when the full-catalog watch has finished loading. Guarded by this. */
  private @Nullable CompletableFuture<Void> allLoaded;

  ForeignCatalog(ServiceCatalog catalog) {
    super(new Source(catalog));
    this.catalog = catalog;
  }

  @Override
  public CompletableFuture<Void> ready() {
    return catalog.ready();
  }

  @Override
  public CompletableFuture<Void> load(String service, Duration timeout) {
    return SharedThreads.completeAfter(timeout, catalog.load(service).copy(), null);
  }

  /**
   * Loads all services by opening a temporary watch, because the public interface has no method for
   * this.
   */
  @Override
  public synchronized CompletableFuture<Void> loadAll(Duration timeout) {
    if (!isLoadable(catalog.snapshot())) {
      return Futures.DONE;
    }
    if (allLoaded == null) {
      CompletableFuture<Void> loaded = new CompletableFuture<>();
      Subscription watch =
          catalog.watchAll(
              snapshot -> {
                if (!isLoadable(snapshot)) {
                  loaded.complete(null);
                }
              });
      SharedThreads.completeAfter(KEEP_ALL, new CompletableFuture<>(), watch)
          .thenAccept(this::releaseAll);
      allLoaded = loaded;
    }
    return SharedThreads.completeAfter(timeout, allLoaded.copy(), null);
  }

  private static boolean isLoadable(CatalogSnapshot snapshot) {
    return snapshot.freshness().isUnknown()
        && !FreshnessCause.UNAVAILABLE.explains(snapshot.sourceFreshness());
  }

  private synchronized void releaseAll(Subscription watch) {
    watch.close();
    allLoaded = null;
  }

  @Override
  public Subscription watch(
      String service, Consumer<? super ServiceView> listener, Executor executor) {
    return catalog.watch(service, listener, executor);
  }

  @Override
  public Subscription watchLoadedWhile(
      BooleanSupplier isNeeded, Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return catalog.watchAll(listener, executor);
  }

  private record Source(ServiceCatalog catalog) implements SnapshotSource {
    @Override
    public CatalogSnapshot snapshot() {
      return catalog.snapshot();
    }

    @Override
    public Subscription subscribe(SourceListener listener) {
      return catalog.watchAll(_ -> listener.onChange().run());
    }

    @Override
    public boolean request(String service) {
      return !catalog.load(service).isDone();
    }

    @Override
    public Subscription retain(String service) {
      return catalog.watch(service, _ -> {});
    }

    @Override
    public boolean requestAll() {
      return false;
    }

    @Override
    public Subscription retainAll() {
      return catalog.watchAll(_ -> {});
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
}
