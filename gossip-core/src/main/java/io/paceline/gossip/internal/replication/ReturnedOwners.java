package io.paceline.gossip.internal.replication;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.ratelimit.Backoff;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks members that have come back after failing or leaving, until their retained logs are
 * confirmed to be current. The instances in such a log may or may not still be running, so the log
 * stays hidden and its services are marked stale (rule F5).
 *
 * <p>A log becomes visible once it reaches a state that its owner has reported since coming back.
 * Reports from a peer with a complete catalog also count. They confirm many logs at once after a
 * partition, and cover owners that this node cannot reach directly.
 *
 * <p>Owners are given a short head start to respond. During that time, a peer's report is ignored
 * if it merely matches the retained state, because the peer may have missed the same changes. This
 * member also doesn't report its catalog as complete during that time; otherwise a starting peer
 * would conclude that the hidden services don't exist.
 */
final class ReturnedOwners {
  private static final int OWNERS_PER_ROUND = 16;

  /**
   * The initial retry delay. It is short because an owner drops requests only until it learns about
   * this member.
   */
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * How long to wait for returning owners to respond. The wait is not extended when more owners
   * return, so that logs are confirmed in bulk after a large partition.
   */
  private static final Duration OWNER_WAIT = Duration.ofSeconds(2);

  private static final class Unconfirmed {
    final LogReplica log;
    final LogState kept;
    @Nullable LogState reported;
    boolean ownerHasReported;

    Unconfirmed(LogReplica log) {
      this.log = log;
      this.kept = LogState.of(log);
    }
  }

  private final DeadlineQueue timers;
  private final PeerTable peers;
  private final Replicas replicas;
  private final CatalogView view;
  private final AntiEntropy antiEntropy;
  private final Backoff backoff = Backoff.withoutJitter(FIRST_RETRY, RETRY);

  /** The unconfirmed logs, in the order in which their owners will be queried. */
  private final Map<String, Unconfirmed> byOwner = new LinkedHashMap<>();

  private @Nullable Timer round;
  private long firstReturnNanos;

  ReturnedOwners(
      DeadlineQueue timers,
      PeerTable peers,
      Replicas replicas,
      CatalogView view,
      AntiEntropy antiEntropy) {
    this.timers = timers;
    this.peers = peers;
    this.replicas = replicas;
    this.view = view;
    this.antiEntropy = antiEntropy;
  }

  void onReturned(long nowNanos, LogReplica kept) {
    byOwner.put(kept.owner(), new Unconfirmed(kept));
    view.publishUnconfirmed(nowNanos, kept.owner(), kept.instances());
    if (byOwner.size() <= OWNERS_PER_ROUND) {
      askOwner(kept);
    }
    if (byOwner.size() == 1) {
      firstReturnNanos = nowNanos;
      backoff.reset();
      retryAfter(nowNanos, backoff.nextNanos());
    }
  }

  /**
   * Handles a complete summary received during catch-up. If the summary omits a log, its owner may
   * have died without this member noticing. The log is hidden as if its owner had just returned, so
   * that this member never vouches for a log that may be stale.
   */
  void onCatchUp(long nowNanos, Summary complete) {
    Set<String> listed = complete.logs().stream().map(LogState::owner).collect(Collectors.toSet());
    for (HashRange range : complete.ranges()) {
      for (LogReplica log : replicas.visibleIn(range)) {
        if (!listed.contains(log.owner()) && peers.capable(log.owner()) != null) {
          replicas.onUnconfirmed(log);
          onReturned(nowNanos, log);
        }
      }
    }
  }

  /**
   * Returns whether any log is unconfirmed and the deadline for owners to respond has not passed.
   */
  boolean isWaitingForOwners(long nowNanos) {
    return !byOwner.isEmpty() && nowNanos - firstReturnNanos < OWNER_WAIT.toNanos();
  }

  /** Stops waiting for a member, because its log is visible, or it is down or has no catalog. */
  void forget(String owner) {
    if (byOwner.remove(owner) != null) {
      view.endUnconfirmed(owner);
    }
  }

  /**
   * Handles a peer's summary.
   *
   * @param requested whether the summary caused any logs to be requested
   */
  void onSummary(long nowNanos, Summary summary, boolean requested) {
    boolean complete = summary.completeness() == Completeness.COMPLETE;
    boolean hasChanges = false;
    for (LogState state : summary.logs()) {
      Unconfirmed pending = byOwner.get(state.owner());
      if (pending == null) {
        continue;
      }
      hasChanges |= state.isAheadOf(pending.kept);
      boolean fromOwner = state.owner().equals(summary.sender());
      if (fromOwner || (complete && !mayHaveMissedChanges(nowNanos, state, pending))) {
        pending.ownerHasReported |= fromOwner;
        pending.reported = state;
        publishIfCurrent(nowNanos, pending);
      }
    }
    if (hasChanges && requested && summary.completeness() != Completeness.UNSTATED) {
      // Postpone the retry, because retrying sooner would transfer many logs twice.
      retryAfter(nowNanos, RETRY.toNanos());
    }
  }

  private boolean mayHaveMissedChanges(long nowNanos, LogState peerState, Unconfirmed pending) {
    return (isWaitingForOwners(nowNanos) && !peerState.isAheadOf(pending.kept))
        || (pending.ownerHasReported && requireNonNull(pending.reported).isAheadOf(peerState));
  }

  /** Called after blocks are merged or rejected. Unhides any logs that are now current. */
  void onBlocks(long nowNanos, List<LogBlock> blocks) {
    for (LogBlock block : blocks) {
      Unconfirmed pending = byOwner.get(block.owner());
      if (pending != null) {
        publishIfCurrent(nowNanos, pending);
      }
    }
  }

  private void publishIfCurrent(long nowNanos, Unconfirmed pending) {
    LogState reported = pending.reported;
    // Keep the log hidden if the reported generation is older than ours. That means the owner has
    // restarted and is about to raise its epoch.
    if (reported != null
        && !pending.log.logId().isAfter(reported.logId())
        && !antiEntropy.wants(nowNanos, reported)) {
      replicas.onConfirmed(pending.log);
      forget(reported.owner());
    }
  }

  private void retry(long nowNanos) {
    round = null;
    if (byOwner.isEmpty()) {
      return;
    }
    peers.randomOne().ifPresent(peer -> antiEntropy.compareWith(peer, true));
    for (Unconfirmed pending : byOwner.values().stream().limit(OWNERS_PER_ROUND).toList()) {
      if (peers.isChosenToSend()) {
        askOwner(pending.log);
      }
      byOwner.remove(pending.log.owner());
      byOwner.put(pending.log.owner(), pending);
    }
    retryAfter(nowNanos, backoff.nextNanos());
  }

  private void askOwner(LogReplica log) {
    antiEntropy.askOwner(requireNonNull(peers.capable(log.owner())), log);
  }

  /**
   * Schedules the next round of requests. If the deadline for owners to respond comes first, the
   * round runs at that deadline and the backoff is reset.
   */
  private void retryAfter(long nowNanos, long delayNanos) {
    long atNanos = nowNanos + delayNanos;
    if (isWaitingForOwners(nowNanos) && !isWaitingForOwners(atNanos)) {
      atNanos = firstReturnNanos + OWNER_WAIT.toNanos();
      backoff.reset();
    }
    if (round != null) {
      round.cancel();
    }
    round = timers.at(atNanos, this::retry);
  }
}
