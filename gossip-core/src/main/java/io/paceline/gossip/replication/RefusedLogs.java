package io.paceline.gossip.replication;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The members whose changes were rejected at a limit. The catalog is stale until those changes have
 * been merged or their owner is down, because any service may be among them.
 */
final class RefusedLogs {
  private static final String REASON = "the services of a member exceed a limit of the catalog";

  /** The latest state that was rejected, and the time before which it is not requested. */
  private record Refusal(LogState state, long retryAtNanos) {}

  /** Only members that are up, in the order of their next report. */
  private final Map<String, Refusal> byOwner = new LinkedHashMap<>();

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
    LogState state = LogState.of(block);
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
    if (refusal != null
        && (!refusal.state.isAheadOf(LogState.of(log))
            || refusal.state.logId().isFarFrom(log.logId()))) {
      forget(log.owner());
    }
  }

  /** Nothing is missing of this member any more: it has caught up, is down, or has no catalog. */
  void forget(String owner) {
    if (byOwner.remove(owner) != null && byOwner.isEmpty()) {
      view.limitedFreshness(Freshness.CURRENT);
    }
  }

  boolean contains(String owner) {
    return byOwner.containsKey(owner);
  }

  /** A few of the rejected states, in turn. */
  List<LogState> nextToReport() {
    List<Refusal> next =
        byOwner.values().stream().limit(CatalogLimits.REFUSALS_PER_DIGEST).toList();
    for (Refusal refusal : next) {
      byOwner.remove(refusal.state.owner());
      byOwner.put(refusal.state.owner(), refusal);
    }
    return next.stream().map(Refusal::state).toList();
  }

  /** Whether the log was rejected too recently to request it again. */
  boolean isBackingOff(long nowNanos, String owner) {
    Refusal refusal = byOwner.get(owner);
    return refusal != null && refusal.retryAtNanos - nowNanos > 0;
  }
}
