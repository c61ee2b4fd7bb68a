package io.paceline.gossip.node;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when the catalog turns stale, and current again. Belongs to the engine's thread. */
final class FreshnessLog {
  private static final Logger LOG = LoggerFactory.getLogger(FreshnessLog.class);

  private Freshness freshness = Freshness.CURRENT;

  void onPublished(Freshness next) {
    if (next.isStale() && !next.equals(freshness) && !Cause.STOPPED.explains(next)) {
      LOG.warn("the catalog is stale: {}", next.reason());
    } else if (next.isCurrent() && freshness.isStale()) {
      LOG.info("the catalog is current again");
    }
    freshness = next;
  }
}
