package io.paceline.gossip.replication;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import java.util.HashMap;
import java.util.Map;

/**
 * The members whose changes were rejected at a limit. The catalog is stale until those changes have
 * been merged or their owner is down, because any service may be among them.
 */
final class RefusedLogs {
  private static final String REASON = "the services of a member exceed a limit of the catalog";

  /** The latest state that was rejected, and the time before which it is not requested. */
  private record Refusal(LogState state, long retryAtNanos) {}

  /** Only members that are up; looked up, never iterated. */
  private final Map<String, Refusal> byOwner = new HashMap<>();

  private final CatalogView view;
  private final CatalogOutbox outbox;

  RefusedLogs(CatalogView view, CatalogOutbox outbox) {
    this.view = view;
    this.outbox = outbox;
  }

  void onRefused(long nowNanos, CatalogPeer owner, LogBlock block) {
    if (byOwner.isEmpty()) {
      view.limitedFreshness(Freshness.stale(nowNanos, REASON));
    }
    LogState state = new LogState(owner.name(), block.logId(), block.to(), 0);
    Refusal before = byOwner.get(owner.name());
    byOwner.put(
        owner.name(),
        new Refusal(
            before != null && before.state.isAheadOf(state) ? before.state : state,
            nowNanos + CatalogLimits.REFUSAL_NANOS));
    outbox.limitReached(
        owner, "rejected services of " + owner.name() + "; the catalog is stale until they fit");
  }

  void onMerged(OwnerLog log) {
    Refusal refusal = byOwner.get(log.owner());
    if (refusal != null && !refusal.state.isAheadOf(LogState.of(log))) {
      forget(log.owner());
    }
  }

  /** Nothing is missing of this member any more: it has caught up, is down, or has no catalog. */
  void forget(String owner) {
    if (byOwner.remove(owner) != null && byOwner.isEmpty()) {
      view.limitedFreshness(Freshness.CURRENT);
    }
  }

  /** Whether the log was rejected too recently to request it again. */
  boolean isBackingOff(long nowNanos, String owner) {
    Refusal refusal = byOwner.get(owner);
    return refusal != null && refusal.retryAtNanos - nowNanos > 0;
  }
}
