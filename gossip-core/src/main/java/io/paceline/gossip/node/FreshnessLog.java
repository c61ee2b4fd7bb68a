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
    if (next.isStale() && isNews(next) && !Cause.STOPPED.explains(next)) {
      LOG.warn("the catalog is stale: {}", next.reason());
    } else if (next.isCurrent() && freshness.isStale()) {
      LOG.info("the catalog is current again");
    }
    freshness = next;
  }

  /** The details after a semicolon, such as the errors of seeds, change with every retry. */
  private boolean isNews(Freshness next) {
    return !freshness.isStale() || !freshness.reason().startsWith(next.reason().split(";", 2)[0]);
  }
}
