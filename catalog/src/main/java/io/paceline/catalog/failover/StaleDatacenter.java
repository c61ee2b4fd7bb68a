package io.paceline.catalog.failover;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import java.time.Duration;
import java.util.List;

/** A datacenter whose link is down, with every entry marked stale. Immutable. */
record StaleDatacenter(RemoteDatacenter source, CatalogSnapshot catalog)
    implements RemoteDatacenter {

  /**
   * Marks the entries of a datacenter.
   *
   * @param before an earlier result is reused if it is among these and has the same content
   */
  static StaleDatacenter of(RemoteDatacenter source, List<RemoteDatacenter> before) {
    for (RemoteDatacenter one : before) {
      if (one instanceof StaleDatacenter known && known.source.catalog() == source.catalog()) {
        return new StaleDatacenter(source, known.catalog);
      }
    }
    SnapshotBuilder marked = new SnapshotBuilder();
    source.catalog().nodes().forEach(marked::putNode);
    for (ServiceView view : source.catalog().services()) {
      view.entries().forEach(entry -> marked.put(entry.asStale()));
    }
    return new StaleDatacenter(source, marked.snapshot());
  }

  @Override
  public String name() {
    return source.name();
  }

  @Override
  public boolean isStale() {
    return source.isStale();
  }

  @Override
  public Duration roundTrip() {
    return source.roundTrip();
  }

  @Override
  public int members() {
    return source.members();
  }

  @Override
  public List<String> gateways() {
    return source.gateways();
  }

  @Override
  public List<String> via() {
    return source.via();
  }
}
