package io.paceline.gossip.internal.swim;

import org.jspecify.annotations.Nullable;

/**
 * Starts a push/pull ahead of schedule if the local member has probably missed broadcasts, as about
 * one member in ten does when a partition heals. There are three triggers:
 *
 * <ul>
 *   <li>A member that is not known to be alive sends this member a ping or a catalog message, or
 *       appears in a peer's catalog (rule M8).
 *   <li>Several members join or move at once, causing their broadcasts to crowd each other out
 *       (rule M8).
 *   <li>A {@link ProbeSweep} finds that peers have vanished. Most of the recent broadcasts were
 *       wasted on them, so the survivors may have missed each other's joins.
 * </ul>
 *
 * <p>A non-member can fake the first two. To limit abuse, the push/pull always targets a known
 * member, and consecutive early push/pulls back off exponentially up to the regular interval.
 */
final class EarlyPushPulls {
  /** How many gossip intervals to wait for a join broadcast that may still be in transit. */
  private static final int GRACE_GOSSIP_INTERVALS = 5;

  /** The maximum gap between joins in the same burst, in gossip intervals. */
  private static final int BURST_GOSSIP_INTERVALS = 6;

  /**
   * Scales the burst threshold. A series of joins counts as a burst once it reaches the cluster
   * size divided by this value, with a minimum of two joins.
   */
  private static final int MEMBERS_PER_JOIN = 25;

  private final SwimContext context;
  private final Dissemination gossip;
  private final DeadlineQueue.Action pushPull;
  private final long graceNanos;
  private final long burstNanos;

  private int joins;
  private long lastJoinNanos;

  /** The unknown member that triggered the latest push/pull, or null if something else did. */
  private @Nullable String unknownMember;

  private boolean scheduled;
  private long lastPushPullNanos;

  /** The current backoff between early push/pulls, or 0 for no delay. */
  private long backoffNanos;

  EarlyPushPulls(SwimContext context, Dissemination gossip, DeadlineQueue.Action pushPull) {
    this.context = context;
    this.gossip = gossip;
    this.pushPull = pushPull;
    long intervalNanos = context.config.gossip().interval().toNanos();
    this.graceNanos = GRACE_GOSSIP_INTERVALS * intervalNanos;
    this.burstNanos = BURST_GOSSIP_INTERVALS * intervalNanos;
  }

  void onUnknownMember(long nowNanos, String name) {
    if (!scheduled) {
      schedule(nowNanos, graceNanos);
      unknownMember = name;
    }
  }

  void onJoined(long nowNanos) {
    joins = nowNanos - lastJoinNanos > burstNanos ? 1 : joins + 1;
    lastJoinNanos = nowNanos;
    if (joins >= Math.max(2, context.clusterSize() / MEMBERS_PER_JOIN)) {
      onBroadcastsLost(nowNanos);
    }
  }

  /** Schedules a push/pull because we probably missed broadcasts, though we can't tell whose. */
  void onBroadcastsLost(long nowNanos) {
    unknownMember = null;
    // Add jitter, because the other members notice the same event.
    if (!scheduled) {
      schedule(nowNanos, burstNanos / 2 + context.random.nextLong(burstNanos));
    }
  }

  private void schedule(long nowNanos, long waitNanos) {
    long backoffLeftNanos = backoffNanos == 0 ? 0 : lastPushPullNanos + backoffNanos - nowNanos;
    if (backoffLeftNanos <= 0 && !isStillUnknown()) {
      backoffNanos = 0;
    }
    scheduled = true;
    context.timers.at(nowNanos + Math.max(waitNanos, backoffLeftNanos), this::onDue);
  }

  /**
   * Returns whether to postpone the push/pull until the broadcast backlog has cleared. In a large
   * cluster, a push/pull costs as much as hundreds of broadcasts, and would have to be repeated if
   * changes were still spreading. The exception is a member that has just discovered much of the
   * cluster. It must be new or recovering from a partition, so it was never sent those broadcasts.
   */
  private boolean awaitsBroadcasts() {
    return gossip.isBacklogged() && !context.isSmallCluster() && joins < context.clusterSize() / 4;
  }

  private void onDue(long nowNanos) {
    if (awaitsBroadcasts()) {
      context.timers.at(nowNanos + graceNanos, this::onDue);
      return;
    }
    scheduled = false;
    if (unknownMember == null) {
      // Count any joins discovered by this push/pull as part of the same burst.
      lastJoinNanos = nowNanos;
    } else if (!isStillUnknown()) {
      // No push/pull is needed, because the member's join broadcast has since arrived.
      return;
    }
    long intervalNanos = context.config.pushPull().interval().toNanos();
    long regularNanos = SwimMath.pushPullIntervalNanos(intervalNanos, context.clusterSize());
    backoffNanos = Math.min(regularNanos, 2 * Math.max(graceNanos, backoffNanos));
    lastPushPullNanos = nowNanos;
    pushPull.run(nowNanos);
  }

  private boolean isStillUnknown() {
    return unknownMember != null && !context.table.isUp(unknownMember);
  }
}
