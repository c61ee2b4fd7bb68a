package io.paceline.gossip.replication;

import static java.util.Objects.requireNonNull;

import io.paceline.common.ratelimit.Backoff;
import io.paceline.gossip.replication.CatalogMessage.Completeness;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import io.paceline.gossip.replication.CatalogMessage.Summary;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members that have returned after failing or leaving, until their retained logs are
 * known to be current. Any instance in such a log may have stopped in the meantime, or may still be
 * running. So the log stays hidden, and its services are stale (rule F5).
 *
 * <p>A log is shown when it has reached a state that its owner has reported since the return. The
 * report of a peer with a complete catalog counts too. Such a report confirms many logs at once
 * after a partition, as well as the logs of owners that only other members can reach.
 *
 * <p>The owners get a short time to respond first. Meanwhile, a peer that only repeats the kept
 * state confirms nothing, because it may have missed the same changes. Nor does this member call
 * its own catalog complete, because a starting peer would then report that the services of the
 * hidden logs don't exist.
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
   * How long returned owners have to respond. Owners that return later do not extend the wait, so
   * that logs are confirmed in bulk after a large partition.
   */
  private static final Duration OWNER_WAIT = Duration.ofSeconds(2);

  private static final class Unconfirmed {
    final OwnerLog log;
    final LogState kept;
    @Nullable LogState reported;
    boolean ownerHasReported;

    Unconfirmed(OwnerLog log) {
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

  /** The returned owners, in the order in which they are asked next. */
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

  void onReturned(long nowNanos, OwnerLog kept) {
    byOwner.put(kept.owner(), new Unconfirmed(kept));
    view.showUnconfirmed(nowNanos, kept.owner(), kept.instances());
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
   * Handles a complete summary while this member catches up. A log that the peer does not show may
   * belong to an owner whose death this member has missed. Such a log is hidden like the log of a
   * returned owner, so that this member never confirms a log that may be stale.
   */
  void onCatchUp(long nowNanos, Summary complete) {
    Set<String> listed = complete.logs().stream().map(LogState::owner).collect(Collectors.toSet());
    for (HashRange range : complete.ranges()) {
      for (OwnerLog log : replicas.shownIn(range)) {
        if (!listed.contains(log.owner()) && peers.capable(log.owner()) != null) {
          replicas.onUnconfirmed(log);
          onReturned(nowNanos, log);
        }
      }
    }
  }

  /** Returns whether a log is hidden, and the owners still have time to respond themselves. */
  boolean isWaitingForOwners(long nowNanos) {
    return !byOwner.isEmpty() && nowNanos - firstReturnNanos < OWNER_WAIT.toNanos();
  }

  /** Stops waiting for a member, because its log is shown, or it is down or has no catalog. */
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
        showIfCurrent(nowNanos, pending);
      }
    }
    if (hasChanges && requested && summary.completeness() != Completeness.UNSTATED) {
      retryAfter(nowNanos, RETRY.toNanos()); // an earlier request would transfer many logs twice
    }
  }

  private boolean mayHaveMissedChanges(long nowNanos, LogState peerState, Unconfirmed pending) {
    return (isWaitingForOwners(nowNanos) && !peerState.isAheadOf(pending.kept))
        || (pending.ownerHasReported && requireNonNull(pending.reported).isAheadOf(peerState));
  }

  /** Shows the logs that have become current, after these blocks were merged or rejected. */
  void onBlocks(long nowNanos, List<LogBlock> blocks) {
    for (LogBlock block : blocks) {
      Unconfirmed pending = byOwner.get(block.owner());
      if (pending != null) {
        showIfCurrent(nowNanos, pending);
      }
    }
  }

  private void showIfCurrent(long nowNanos, Unconfirmed pending) {
    LogState reported = pending.reported;
    // An owner that reports an earlier generation has restarted, and is about to raise its epoch.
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
      askOwner(pending.log);
      byOwner.remove(pending.log.owner());
      byOwner.put(pending.log.owner(), pending);
    }
    retryAfter(nowNanos, backoff.nextNanos());
  }

  private void askOwner(OwnerLog log) {
    antiEntropy.askOwner(requireNonNull(peers.capable(log.owner())), log);
  }

  /**
   * Schedules the next round. When the wait for the owners ends, a round runs at once and the
   * backoff restarts.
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
