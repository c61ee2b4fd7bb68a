package io.paceline.testing.fakes;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A catalog that shows what the test puts there and detects no failure, so that a caller has to
 * protect itself. It records the requests for probes. Safe for use by many threads.
 */
public final class RecordingCatalog implements ServiceCatalog {
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final CatalogWatches watches = new CatalogWatches();
  private final Set<String> probed = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;
  private volatile CompletableFuture<Void> loading = CompletableFuture.completedFuture(null);

  /** An empty catalog that is current. */
  public RecordingCatalog() {
    watches.publish(builder.snapshot());
  }

  /** Adds or replaces an instance, on a node at 127.0.0.1. */
  public synchronized void put(String node, ServiceInstance instance) {
    NodeEntry entry = NodeEntry.builder(node, "127.0.0.1", "dc1").build();
    builder.putNode(entry);
    builder.put(ServiceEntry.of(instance, entry));
    watches.publish(builder.snapshot());
  }

  /** Sets the freshness of the whole catalog. */
  public synchronized void freshness(Freshness value) {
    builder.freshness(value);
    watches.publish(builder.snapshot());
  }

  /** Makes {@link #load} return this future. */
  public void loading(CompletableFuture<Void> value) {
    loading = value;
  }

  /** From now on, lookups and choosers throw. */
  public void close() {
    isClosed = true;
  }

  /** The nodes for which a probe was requested. */
  public Set<String> probed() {
    return Set.copyOf(probed);
  }

  @Override
  public void requestProbe(ServiceEntry entry) {
    probed.add(entry.node().name());
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    if (isClosed) {
      throw new IllegalStateException("the catalog is closed");
    }
    return loading;
  }

  @Override
  public CatalogSnapshot snapshot() {
    return watches.snapshot();
  }

  @Override
  public Subscription watch(String service, ServiceListener listener, Executor executor) {
    return watches.watch(service, listener, executor);
  }

  @Override
  public Subscription watchAll(Consumer<? super CatalogSnapshot> listener, Executor executor) {
    return watches.watchAll(listener, executor);
  }
}
