package io.paceline.gossip.node;

import io.paceline.catalog.Freshness;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.engine.CatalogFreshness;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets lookups wait briefly for a catalog that is about to arrive, and logs when the catalog turns
 * stale and current again. All waiting lookups share one timer. Thread-safe.
 */
final class CatalogArrival {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogArrival.class);

  private static final Executor AFTER_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, SharedThreads.EXECUTOR);

  private Freshness freshness = Freshness.CURRENT;
  private CompletableFuture<Void> waiting = Futures.DONE;

  /** Completes when the catalog has arrived or is no longer expected, after a second at most. */
  synchronized CompletableFuture<Void> await() {
    if (!CatalogFreshness.isArriving(freshness)) {
      return Futures.DONE;
    }
    if (waiting.isDone()) {
      waiting = CompletableFuture.runAsync(() -> {}, AFTER_A_SECOND);
    }
    return waiting.copy();
  }

  /** Readers see a snapshot with this freshness. */
  synchronized void onPublished(Freshness next) {
    if (next.isStale() && !next.equals(freshness)) {
      LOG.info("the catalog is stale: {}", next.reason());
    } else if (next.isCurrent() && freshness.isStale()) {
      LOG.info("the catalog is current again");
    }
    freshness = next;
    if (!CatalogFreshness.isArriving(next) && !waiting.isDone()) {
      SharedThreads.complete(waiting, null);
      waiting = Futures.DONE;
    }
  }
}
