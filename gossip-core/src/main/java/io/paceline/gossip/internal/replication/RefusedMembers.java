package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Marks the whole catalog stale while a limit is causing members to be rejected, since those
 * members could own any service. Rejected members are not stored, but they reappear in every
 * push/pull.
 */
final class RefusedMembers {
  /**
   * How long the catalog stays stale after a rejection. This is longer than the push/pull interval,
   * even in the largest clusters.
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
          FreshnessCause.LIMIT.partial(nowNanos, "the members exceed a limit of this node"));
    }
    expiry = timers.at(nowNanos + QUIET_NANOS, _ -> view.membersFreshness(Freshness.CURRENT));
  }
}
