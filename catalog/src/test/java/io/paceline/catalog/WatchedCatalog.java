package io.paceline.catalog;

import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;

/** A mutable test catalog that contains the "web" service. Thread-safe. */
public final class WatchedCatalog {
  static final NodeEntry NODE = NodeEntry.builder("n", "192.0.2.1", "dc1").build();

  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final MemorySource source = new MemorySource();
  private final DefaultServiceCatalog serviceCatalog = DefaultServiceCatalog.open(source);

  public synchronized void put(String id, int port) {
    ServiceInstance web = InstanceBuilder.of("web").node("n").id(id).port(port).build();
    builder.put(ServiceEntry.of(web, NODE));
    source.publish(builder.snapshot());
  }

  public synchronized void remove(String id) {
    builder.remove("web", "n", id);
    source.publish(builder.snapshot());
  }

  public synchronized void freshness(Freshness value) {
    builder.freshness(value);
    source.publish(builder.snapshot());
  }

  public ServiceCatalog serviceCatalog() {
    return serviceCatalog;
  }
}
