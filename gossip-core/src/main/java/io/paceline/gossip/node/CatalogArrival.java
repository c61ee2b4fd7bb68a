package io.paceline.gossip.node;

import io.paceline.catalog.Freshness;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.engine.CatalogFreshness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets lookups wait briefly for a catalog that is about to arrive, and logs when the catalog turns
 * stale and current again. All waiting lookups share one timer. Thread-safe.
 */
final class CatalogArrival {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogArrival.class);

  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private Freshness freshness = Freshness.CURRENT;
  private CompletableFuture<Void> waiting = Futures.DONE;

  /** Completes when the catalog has arrived or is no longer expected, after a second at most. */
  synchronized CompletableFuture<Void> await() {
    if (!CatalogFreshness.isArriving(freshness)) {
      return Futures.DONE;
    }
    if (waiting.isDone()) {
      waiting = SharedThreads.completeAfter(WAIT_MAX, new CompletableFuture<>(), null);
    }
    return waiting.copy();
  }

  /** Readers see a snapshot with this freshness. */
  synchronized void onPublished(Freshness next) {
    if (next.isStale() && !next.equals(freshness) && !CatalogFreshness.isStopped(next)) {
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
