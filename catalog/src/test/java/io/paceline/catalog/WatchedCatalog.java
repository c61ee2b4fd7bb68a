package io.paceline.catalog;

import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A catalog of the service "web" that a test changes. Safe for use by many threads. */
public final class WatchedCatalog implements ServiceCatalog {
  static final NodeEntry NODE = NodeEntry.builder("n", "192.0.2.1", "dc1").build();

  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final CatalogWatches watches = new CatalogWatches();

  public synchronized void put(String id, int port) {
    ServiceInstance web = ServiceInstance.builder("web").node("n").id(id).port(port).build();
    builder.put(ServiceEntry.of(web, NODE));
    watches.publish(builder.snapshot());
  }

  public synchronized void remove(String id) {
    builder.remove("web", "n", id);
    watches.publish(builder.snapshot());
  }

  public synchronized void freshness(Freshness value) {
    builder.freshness(value);
    watches.publish(builder.snapshot());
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
