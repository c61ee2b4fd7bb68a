package io.paceline.dns;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceCatalog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Starts the imports that a query needs from linked datacenters, and lets the first query for a
 * service wait for them. Owned by one event loop.
 */
final class ServiceImports {
  /** Further queries are answered from what is imported already. Each waits a second at most. */
  static final int WAITING_MAX = 1_024;

  private final ServiceCatalog catalog;
  private @Nullable CompletableFuture<Void> awaited;
  private int waiting;

  ServiceImports(ServiceCatalog catalog) {
    this.catalog = catalog;
  }

  /** Forgets what the previous query waited for. */
  void reset() {
    awaited = null;
  }

  /**
   * Imports a service.
   *
   * @param needed whether the current response depends on it; otherwise it prepares a failover
   */
  void start(String service, boolean needed) {
    CompletableFuture<Void> imported = catalog.importService(service);
    if (needed && !imported.isDone() && waiting < WAITING_MAX) {
      awaited = imported;
    }
  }

  /** Whether the current query should wait. */
  boolean isAwaited() {
    return awaited != null;
  }

  /** Runs the task on this object's event loop after the awaited import. */
  void whenImported(Runnable task, Executor loop) {
    waiting++;
    requireNonNull(awaited)
        .thenRunAsync(
            () -> {
              waiting--;
              task.run();
            },
            loop);
  }
}
