package io.paceline.catalog.watch;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.ServiceCatalog;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * A watch as a {@link Flow.Publisher}. Each subscriber gets the full state and then differences,
 * and never more than it requested. Changes beyond its demand are coalesced, so a slow subscriber
 * receives fewer events and none are queued.
 */
public final class CatalogPublisher implements Flow.Publisher<CatalogEvent> {
  private final ServiceCatalog catalog;
  private final String service;
  private final Executor executor;

  /** Publishes the events of one service on the executor. */
  public CatalogPublisher(ServiceCatalog catalog, String service, Executor executor) {
    this.catalog = catalog;
    this.service = Objects.requireNonNull(service, "service");
    this.executor = Objects.requireNonNull(executor, "executor");
  }

  @Override
  public void subscribe(Flow.Subscriber<? super CatalogEvent> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    new CatalogFlow(catalog, service, executor, subscriber).start();
  }
}
