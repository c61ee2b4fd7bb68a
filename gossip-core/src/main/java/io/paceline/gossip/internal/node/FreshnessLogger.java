package io.paceline.gossip.internal.node;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when the catalog becomes stale and when it recovers. Confined to the engine's thread. */
final class FreshnessLogger {
  private static final Logger log = LoggerFactory.getLogger(FreshnessLogger.class);

  private Freshness freshness = Freshness.CURRENT;

  void onPublished(Freshness next) {
    if (next.isStale() && hasNewReason(next) && !FreshnessCause.STOPPED.explains(next)) {
      // Staleness is a symptom. Its cause, such as a failing seed or a limit, logs the warning.
      log.info("the catalog is stale: {}", next.reason());
    } else if (next.isCurrent() && freshness.isStale()) {
      log.info("the catalog is current again");
    }
    freshness = next;
  }

  /**
   * Returns whether the catalog is stale for a new reason. Details after a semicolon, such as seed
   * errors, are ignored because they change with every retry.
   */
  private boolean hasNewReason(Freshness next) {
    return !freshness.isStale() || !freshness.reason().startsWith(next.reason().split(";", 2)[0]);
  }
}
