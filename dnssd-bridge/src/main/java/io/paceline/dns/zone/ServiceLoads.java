package io.paceline.dns.zone;

import io.paceline.catalog.ServiceCatalog;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks the sources of a catalog for the services that a query needs ({@link ServiceCatalog#load}),
 * and remembers the load that the query should wait for. A query waits only once for each service.
 * Used by one query.
 */
public final class ServiceLoads {
  private final ServiceCatalog catalog;
  private final Set<String> awaited = new HashSet<>();
  private @Nullable CompletableFuture<Void> pending;

  public ServiceLoads(ServiceCatalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Loads a service.
   *
   * @param needed whether the response depends on it; otherwise it prepares a failover
   */
  void start(String service, boolean needed) {
    await(service, catalog.load(service), needed);
  }

  /** As {@link #start}, in the local datacenter only. */
  void startLocal(String service, boolean needed) {
    await("local " + service, catalog.loadLocal(service), needed);
  }

  private void await(String what, CompletableFuture<Void> loaded, boolean needed) {
    if (needed && !loaded.isDone() && awaited.add(what)) {
      pending = pending == null ? loaded : CompletableFuture.allOf(pending, loaded);
    }
  }

  /** The loads that were started since the last call; null if the query need not wait. */
  public @Nullable CompletableFuture<Void> takePending() {
    CompletableFuture<Void> taken = pending;
    pending = null;
    return taken;
  }
}
