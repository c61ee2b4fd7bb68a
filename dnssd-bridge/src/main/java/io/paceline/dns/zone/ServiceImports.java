package io.paceline.dns.zone;

import io.paceline.catalog.ServiceCatalog;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Starts the imports that a query needs from linked datacenters, and remembers the one that it
 * should wait for. Used by one query.
 */
public final class ServiceImports {
  private final ServiceCatalog catalog;
  private final boolean mayWait;
  private @Nullable CompletableFuture<Void> awaited;

  public ServiceImports(ServiceCatalog catalog, boolean mayWait) {
    this.catalog = catalog;
    this.mayWait = mayWait;
  }

  /**
   * Imports a service.
   *
   * @param needed whether the response depends on it; otherwise it prepares a failover
   */
  void start(String service, boolean needed) {
    CompletableFuture<Void> imported = catalog.load(service);
    if (needed && mayWait && !imported.isDone()) {
      awaited = imported;
    }
  }

  /** Null if the query need not wait. */
  public @Nullable CompletableFuture<Void> awaited() {
    return awaited;
  }
}
