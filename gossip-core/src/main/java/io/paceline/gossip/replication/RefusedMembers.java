package io.paceline.gossip.replication;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.gossip.swim.DeadlineQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the catalog stale while members are being rejected because of a limit, since they could own
 * any service. Rejected members are not stored, but each push/pull offers them again.
 */
final class RefusedMembers {
  /**
   * How long the catalog stays stale after a rejection. It exceeds the push/pull interval of the
   * largest cluster.
   */
  static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(6);

  private final CatalogView view;
  private final DeadlineQueue timers;

  private DeadlineQueue.@Nullable Timer expiry;

  RefusedMembers(CatalogView view, DeadlineQueue timers) {
    this.view = view;
    this.timers = timers;
  }

  void onRefused(long nowNanos) {
    if (expiry != null && expiry.isPending()) {
      expiry.cancel();
    } else {
      view.membersFreshness(
          Cause.LIMIT.partial(nowNanos, "the members exceed a limit of this node"));
    }
    expiry = timers.at(nowNanos + QUIET_NANOS, now -> view.membersFreshness(Freshness.CURRENT));
  }
}
