package io.paceline.gossip.swim;

import org.jspecify.annotations.Nullable;

/**
 * Starts a push/pull ahead of schedule if the local member has probably missed broadcasts, as
 * happens to about one member in ten when a partition heals. There are two signs:
 *
 * <ul>
 *   <li>a member that is not known to be alive pings the local one by its name, or appears in a
 *       peer's catalog (rule M8);
 *   <li>several members join at once, so that their broadcasts crowd each other out (rule M8).
 * </ul>
 *
 * <p>A non-member can fake both signs. So the push/pull goes to a known member, and the pause
 * between consecutive early push/pulls doubles, up to the regular interval.
 */
final class EarlyPushPulls {
  /** How long a join broadcast may still be in transit. */
  private static final int GRACE_GOSSIP_INTERVALS = 5;

  /** The longest gap between two joins of one burst. */
  private static final int BURST_GOSSIP_INTERVALS = 6;

  /** A burst requires at least one join per this many members, and at least two joins in total. */
  private static final int MEMBERS_PER_JOIN = 25;

  private final SwimCore core;
  private final Dissemination gossip;
  private final DeadlineQueue.Action pushPull;
  private final long graceNanos;
  private final long burstNanos;

  private int joins;
  private long lastJoinNanos;

  /** The member that triggered the latest push/pull, or null if a burst of joins triggered it. */
  private @Nullable String unknownMember;

  private boolean scheduled;
  private long lastPushPullNanos;

  /** The pause before the next push/pull, or 0 if it need not wait. */
  private long pauseNanos;

  EarlyPushPulls(SwimCore core, Dissemination gossip, DeadlineQueue.Action pushPull) {
    this.core = core;
    this.gossip = gossip;
    this.pushPull = pushPull;
    long intervalNanos = core.config.gossip().interval().toNanos();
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
    if (joins >= Math.max(2, core.clusterSize() / MEMBERS_PER_JOIN)) {
      unknownMember = null;
      if (!scheduled) { // jittered, because all members see the same burst
        schedule(nowNanos, burstNanos / 2 + core.random.nextLong(burstNanos));
      }
    }
  }

  private void schedule(long nowNanos, long waitNanos) {
    long restNanos = pauseNanos == 0 ? 0 : lastPushPullNanos + pauseNanos - nowNanos;
    if (restNanos <= 0 && !isStillUnknown()) {
      pauseNanos = 0;
    }
    scheduled = true;
    core.timers.at(nowNanos + Math.max(waitNanos, restNanos), this::onDue);
  }

  /**
   * Returns whether to postpone the push/pull until the backlog of broadcasts has cleared. In a
   * large cluster, a push/pull costs as much as hundreds of broadcasts, and would have to be
   * repeated while the broadcasts are in progress. A member that has just discovered much of the
   * cluster does not wait. Such a member has just joined or was partitioned, so the broadcasts were
   * not sent to it.
   */
  private boolean awaitsBroadcasts() {
    return gossip.isBacklogged() && !core.isSmallCluster() && joins < core.clusterSize() / 4;
  }

  private void onDue(long nowNanos) {
    if (awaitsBroadcasts()) {
      core.timers.at(nowNanos + graceNanos, this::onDue);
      return;
    }
    scheduled = false;
    if (unknownMember == null) {
      lastJoinNanos = nowNanos; // joins that this push/pull reveals continue the burst
    } else if (!isStillUnknown()) {
      return; // its broadcast has arrived
    }
    long intervalNanos = core.config.pushPull().interval().toNanos();
    long regularNanos = SwimMath.pushPullIntervalNanos(intervalNanos, core.clusterSize());
    pauseNanos = Math.min(regularNanos, 2 * Math.max(graceNanos, pauseNanos));
    lastPushPullNanos = nowNanos;
    pushPull.run(nowNanos);
  }

  private boolean isStillUnknown() {
    return unknownMember != null && !core.table.isUp(unknownMember);
  }
}
