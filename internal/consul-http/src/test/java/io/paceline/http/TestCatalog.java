package io.paceline.http;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A catalog that a test fills with the nodes and instances of a cluster that does not run. */
public final class TestCatalog implements ServiceCatalog {
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final CatalogWatches watches = new CatalogWatches();

  /** What a load waits for. */
  public volatile CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);

  public TestCatalog with(Freshness freshness) {
    builder.freshness(freshness);
    watches.publish(builder.snapshot());
    return this;
  }

  @Override
  public CompletableFuture<Void> load(String service) {
    return loaded;
  }

  public TestCatalog with(NodeEntry node) {
    builder.putNode(node);
    watches.publish(builder.snapshot());
    return this;
  }

  public TestCatalog with(ServiceInstance instance) {
    builder.put(
        ServiceEntry.of(instance, snapshot().node(instance.node().orElseThrow()).orElseThrow()));
    watches.publish(builder.snapshot());
    return this;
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
