package io.paceline.dns.internal.zone;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.source.ForwardedLookups;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Loads the services that a query needs from the catalog's source ({@link ServiceCatalog#load}) and
 * tracks which loads the query must wait for. A query waits at most once per service. Each instance
 * serves a single query.
 */
public final class PendingLoads {
  /** The load timeout. Stub resolvers time out after 5 s and should get SERVFAIL before then. */
  private static final Duration DEADLINE = Duration.ofSeconds(4);

  private final long startNanos = System.nanoTime();
  private final DefaultServiceCatalog catalog;
  private final Set<String> awaited = new HashSet<>();
  private final Map<List<String>, CompletableFuture<?>> forwarded = new HashMap<>();
  private @Nullable CompletableFuture<Void> pending;

  public PendingLoads(DefaultServiceCatalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Starts loading a service.
   *
   * @param needed true if the response depends on the service, or false if the load only keeps it
   *     from expiring
   */
  void start(String service, boolean needed) {
    CompletableFuture<Void> loaded = catalog.load(service, timeout(needed));
    // A fast load can finish after the query took its snapshot, which then lacks the service.
    if (needed
        && (!loaded.isDone() || !catalog.snapshot().service(service).freshness().isUnknown())) {
      await(service, loaded);
    }
  }

  /** Loads all services and nodes; see {@link #start}. */
  void startAll(boolean needed) {
    CompletableFuture<Void> loaded = catalog.loadAll(timeout(needed));
    if (needed && !loaded.isDone()) {
      await("all services", loaded);
    }
  }

  private Duration timeout(boolean needed) {
    return needed ? DEADLINE.minusNanos(System.nanoTime() - startNanos) : Duration.ZERO;
  }

  boolean canForward() {
    return catalog.source().forwardedLookups().isPresent();
  }

  /**
   * Starts a forwarded lookup, unless this query has already started it. The key must uniquely
   * identify the lookup.
   */
  <T> CompletableFuture<T> forward(
      List<String> key, Function<ForwardedLookups, CompletableFuture<T>> ask) {
    @SuppressWarnings("unchecked") // equal keys have the same result type
    var result =
        (CompletableFuture<T>)
            forwarded.computeIfAbsent(
                key, _ -> ask.apply(catalog.source().forwardedLookups().orElseThrow()));
    if (!result.isDone()) {
      await(key.toString(), result.handle((_, _) -> null));
    }
    return result;
  }

  private void await(String what, CompletableFuture<Void> loaded) {
    if (awaited.add(what)) {
      pending = pending == null ? loaded : CompletableFuture.allOf(pending, loaded);
    }
  }

  /**
   * Returns a future for the loads started since the last call, or null if there is nothing to wait
   * for.
   */
  public @Nullable CompletableFuture<Void> takePending() {
    CompletableFuture<Void> taken = pending;
    pending = null;
    return taken;
  }
}
