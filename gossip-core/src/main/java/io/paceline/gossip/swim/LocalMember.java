package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.SuspicionEvent;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Message.Dead;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import org.jspecify.annotations.Nullable;

/**
 * The local member's entry in the table. Only this node raises its incarnation, to refute claims
 * about it. Once it leaves, it no longer refutes.
 */
final class LocalMember {
  private final SwimCore core;
  private final Dissemination gossip;
  private final PeerAddress firstAddress;

  private long startNanos;
  private BroadcastQueue.@Nullable Broadcast leaveBroadcast;

  /**
   * @param address the one to advertise first
   */
  LocalMember(SwimCore core, Dissemination gossip, PeerAddress address) {
    this.core = core;
    this.gossip = gossip;
    this.firstAddress = address;
  }

  void start(long nowNanos, Bytes meta) {
    startNanos = nowNanos;
    SwimMember local =
        new SwimMember(
            core.localName, firstAddress, meta, Versions.SERF, 1, SwimState.ALIVE, nowNanos);
    core.table.put(local);
    announce(local);
    core.delegate.onJoined(nowNanos, local);
  }

  SwimMember member() {
    SwimMember local = core.table.get(core.localName);
    if (local == null) {
      throw new IllegalStateException("not started");
    }
    return local;
  }

  /**
   * Broadcasts new meta.
   *
   * @throws IllegalStateException if the incarnation is at its maximum; nothing is changed
   */
  void updateMeta(long nowNanos, Bytes meta) {
    SwimMember before = member();
    if (before.incarnation() == SwimLimits.INCARNATION_MAX) {
      throw new IllegalStateException(
          "this member has reached the maximum incarnation ("
              + before.incarnation()
              + "); stop it until its peers have removed it, then start it again");
    }
    SwimMember local = claimed(before, before.incarnation() + 1, meta);
    core.table.put(local);
    announce(local);
    core.delegate.onUpdated(nowNanos, before, local);
  }

  /** How long this process has been a member, if only of a cluster of one; at least 1. */
  long uptimeMillis(long nowNanos) {
    return Math.max(1, (nowNanos - startNanos) / 1_000_000);
  }

  /**
   * Advertises another address from now on. Peers take it over as soon as the local member does not
   * ack at the old one any more.
   */
  void moveTo(long nowNanos, PeerAddress address) {
    SwimMember before = member();
    if (isLeaving() || before.address().equals(address)) {
      return;
    }
    SwimMember local =
        new SwimMember(
            before.name(),
            address,
            before.meta(),
            before.versions(),
            Math.min(before.incarnation() + 1, SwimLimits.INCARNATION_MAX),
            before.state(),
            before.stateSinceNanos());
    core.table.put(local);
    announce(local);
    core.delegate.onUpdated(nowNanos, before, local);
  }

  /** Broadcasts that the local member leaves. */
  void leave(long nowNanos) {
    if (isLeaving()) {
      return;
    }
    SwimMember left = member().withState(SwimState.LEFT, member().incarnation(), nowNanos);
    core.table.put(left);
    leaveBroadcast =
        gossip.broadcast(left.name(), new Dead(left.incarnation(), left.name(), left.name()));
    core.delegate.onDown(nowNanos, left);
  }

  boolean isLeaving() {
    return leaveBroadcast != null;
  }

  /** Whether the leave broadcast has finished, or there is no peer to receive it. */
  boolean isLeaveSpread() {
    return leaveBroadcast != null
        && (leaveBroadcast.isFinished() || !core.table.anyLiveExcept(core.localName));
  }

  /**
   * Refutes a suspicion or a false claim about the local member with a higher incarnation. Having
   * to refute suggests that this node is slow, so local health degrades (Lifeguard).
   *
   * <p>In memberlist the incarnation wraps around, after which peers ignore the member. Here a
   * claim stays unrefuted if no higher incarnation is left. Peers that accepted it readmit this
   * node once they have purged it.
   *
   * @param by the member that made the claim; empty if unknown
   * @param what a description of the claim
   */
  void refute(long nowNanos, long accusedIncarnation, String by, String what) {
    if (raiseIncarnationAbove(accusedIncarnation)) {
      SwimMember local = member();
      note(nowNanos, SuspicionEvent.Kind.SUSPECTED, accusedIncarnation, by, what);
      note(nowNanos, SuspicionEvent.Kind.REFUTED, local.incarnation(), local.name(), "");
      core.health.apply(1);
      core.counters.increment(SwimCounter.REFUTATIONS);
    }
  }

  /** Refutes without affecting local health. Returns false if no higher incarnation is left. */
  boolean raiseIncarnationAbove(long claimedIncarnation) {
    if (isLeaving()) {
      return false;
    }
    SwimMember before = member();
    long incarnation = Math.max(before.incarnation(), claimedIncarnation) + 1;
    if (incarnation > SwimLimits.INCARNATION_MAX) {
      core.counters.increment(SwimCounter.UNREFUTABLE_CLAIMS);
      return false;
    }
    SwimMember local = claimed(before, incarnation, before.meta());
    core.table.put(local);
    announce(local);
    return true;
  }

  private void note(
      long nowNanos, SuspicionEvent.Kind kind, long incarnation, String by, String detail) {
    core.suspicionHistory.add(
        core.localName, new SuspicionRecord(nowNanos, kind, incarnation, by, detail));
  }

  private static SwimMember claimed(SwimMember local, long incarnation, Bytes meta) {
    return new SwimMember(
        local.name(),
        local.address(),
        meta,
        local.versions(),
        incarnation,
        local.state(),
        local.stateSinceNanos());
  }

  private void announce(SwimMember member) {
    gossip.broadcast(
        member.name(),
        new Alive(
            member.incarnation(),
            member.name(),
            member.address(),
            member.meta(),
            member.versions()));
  }
}
