package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.common.validation.Names;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.SerfMessage.JoinIntent;
import io.paceline.gossip.message.SerfMessage.LeaveIntent;
import io.paceline.gossip.message.SerfMessage.SerfState;
import io.paceline.gossip.swim.BroadcastQueue.Broadcast;
import io.paceline.gossip.swim.Counters;
import io.paceline.gossip.wire.SerfCodec;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Serf's join and leave intents, ordered by the member clock. If two intents concern the same
 * member, the later one wins, regardless of arrival order. {@link MemberStates} applies the winning
 * intent.
 */
final class Intents {
  /**
   * How long a peer may stay in the leaving status. SWIM's leave follows the intent within the
   * broadcast timeout of 5 s.
   */
  private static final long LEAVING_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final String localName;
  private final MemberDirectory directory;
  private final MemberStates states;
  private final RecentIntents recent;
  private final SerfBroadcasts broadcasts;
  private final Counters<SerfDrop> drops;
  private final LamportClock clock;

  /**
   * The time at which each peer entered the leaving status, oldest first. A peer's status may have
   * changed since.
   */
  private final Map<String, Long> leavingSince = new LinkedHashMap<>();

  private boolean leaving;
  private Bytes leaveBroadcast = Bytes.EMPTY;

  Intents(
      String localName,
      MemberDirectory directory,
      MemberStates states,
      RecentIntents recent,
      SerfBroadcasts broadcasts,
      Counters<SerfDrop> drops,
      LamportLimit limit) {
    this.localName = localName;
    this.directory = directory;
    this.states = states;
    this.recent = recent;
    this.broadcasts = broadcasts;
    this.drops = drops;
    this.clock = new LamportClock(limit);
  }

  // ---- from peers ----

  /** Handles a gossiped intent, and rebroadcasts it if it is new. */
  void onLeave(long nowNanos, LeaveIntent intent, Bytes body) {
    if (handleLeaveIntent(nowNanos, intent)) {
      rebroadcast(intent.node(), body);
    }
  }

  /** Handles a gossiped intent, and rebroadcasts it if it is new. */
  void onJoin(long nowNanos, JoinIntent intent, Bytes body) {
    if (handleJoinIntent(nowNanos, intent)) {
      rebroadcast(intent.node(), body);
    }
  }

  /**
   * Merges a peer's member statuses by applying the intents that led to them. Those intents are not
   * rebroadcast.
   *
   * <p>If the peer lists a member as left and this node lists it as failed, the member becomes
   * left, and its Lamport time is raised by one so that the change applies. If the member is alive
   * here, or appears later, it has rejoined. Serf agents mark it as leaving instead.
   */
  void merge(long nowNanos, SerfState state) {
    clock.witness(nowNanos, state.lTime() - 1);
    Set<String> left = new LinkedHashSet<>(state.leftMembers());
    for (String name : left) {
      mergeLeft(nowNanos, name, state.statusLTimes().getOrDefault(name, 0L));
    }
    state
        .statusLTimes()
        .forEach(
            (name, lTime) -> {
              if (!left.contains(name)) {
                mergeStatus(nowNanos, name, lTime);
              }
            });
  }

  private void mergeLeft(long nowNanos, String name, long lTime) {
    MemberEntry entry = directory.get(name);
    if (name.equals(localName) || (entry != null && entry.status() == MemberStatus.FAILED)) {
      handleLeaveIntent(nowNanos, new LeaveIntent(lTime + 1, name, false));
    } else {
      witness(nowNanos, lTime);
    }
  }

  /**
   * Merges the status time of a member that has not left. An unknown time for the local member may
   * come from a leave before a restart, which the peer still expects to complete. A join intent
   * overrides that leave.
   */
  private void mergeStatus(long nowNanos, String name, long lTime) {
    MemberEntry entry = directory.get(name);
    if (entry != null && lTime == entry.statusLTime()) {
      return; // a peer's state does not distinguish leaving from alive
    }
    boolean changed = handleJoinIntent(nowNanos, new JoinIntent(lTime, name));
    if (changed && name.equals(localName) && !leaving) {
      announceJoin(nowNanos);
    }
  }

  private boolean handleLeaveIntent(long nowNanos, LeaveIntent intent) {
    if (!witness(nowNanos, intent.lTime())) {
      return false;
    }
    MemberEntry entry = directory.get(intent.node());
    if (entry == null) {
      return recent.offer(nowNanos, intent.node(), true, intent.lTime());
    }
    if (intent.lTime() <= entry.statusLTime()) {
      return false;
    }
    if (intent.node().equals(localName) && !leaving) {
      announceJoin(nowNanos); // a peer remembers an earlier run of this node
      return false;
    }
    states.onLeaveIntent(entry, intent.lTime(), intent.prune());
    if (directory.get(intent.node()) == null) {
      rememberPruned(nowNanos, intent);
    }
    watchIfLeaving(nowNanos, intent.node());
    return true;
  }

  /** See {@link #expireLeaving}. */
  void watchIfLeaving(long nowNanos, String name) {
    MemberEntry entry = directory.get(name);
    if (entry != null && entry.status() == MemberStatus.LEAVING && !name.equals(localName)) {
      leavingSince.remove(name);
      leavingSince.put(name, nowNanos);
    }
  }

  /**
   * Reverts leave intents that were not followed by an actual leave. This is needed because a
   * member cannot refute a forged intent that it never receives, and push/pulls do not carry the
   * status. A suspect is not reverted, because it may have crashed while leaving.
   */
  void expireLeaving(long nowNanos) {
    for (String name : List.copyOf(leavingSince.keySet())) {
      MemberEntry entry = directory.get(name);
      if (entry == null || entry.status() != MemberStatus.LEAVING) {
        leavingSince.remove(name);
      } else if (nowNanos - leavingSince.getOrDefault(name, nowNanos) >= LEAVING_NANOS_MAX
          && !entry.view().suspect()) {
        states.onJoinIntent(entry, entry.statusLTime());
      }
    }
  }

  /**
   * Remembers the Lamport time of a prune. An older intent still in transit must not count as a new
   * intent about an unknown member, because it would replace the prune in the broadcast queue.
   */
  private void rememberPruned(long nowNanos, LeaveIntent intent) {
    recent.offer(nowNanos, intent.node(), false, intent.lTime());
  }

  private boolean handleJoinIntent(long nowNanos, JoinIntent intent) {
    if (!witness(nowNanos, intent.lTime())) {
      return false;
    }
    MemberEntry entry = directory.get(intent.node());
    if (entry == null) {
      return recent.offer(nowNanos, intent.node(), false, intent.lTime());
    }
    if (!isLater(intent, entry)) {
      return false;
    }
    states.onJoinIntent(entry, intent.lTime());
    return true;
  }

  /**
   * Returns whether a join intent overrides the member's status. A join with the same time as a
   * leave comes from a later run; see {@link RecentIntents#offer}.
   */
  private static boolean isLater(JoinIntent intent, MemberEntry entry) {
    return intent.lTime() > entry.statusLTime()
        || (intent.lTime() == entry.statusLTime() && entry.status() == MemberStatus.LEAVING);
  }

  private boolean witness(long nowNanos, long lTime) {
    boolean plausible = clock.witness(nowNanos, lTime);
    if (!plausible) {
      drops.increment(SerfDrop.IMPLAUSIBLE_TIME);
    }
    return plausible;
  }

  private void rebroadcast(String node, Bytes body) {
    if (broadcasts.fits(body)) {
      broadcasts.intent(node, body);
    } else {
      drops.increment(SerfDrop.OVERSIZED);
    }
  }

  // ---- local intents ----

  /** Broadcasts a join intent. */
  void announceJoin(long nowNanos) {
    JoinIntent intent = new JoinIntent(clock.tick(), localName);
    handleJoinIntent(nowNanos, intent);
    broadcasts.intent(localName, SerfCodec.encode(intent));
  }

  /** Broadcasts a leave intent. Leave intents about the local member are no longer refuted. */
  Broadcast announceLeave(long nowNanos) {
    leaving = true;
    LeaveIntent intent = new LeaveIntent(clock.tick(), localName, false);
    handleLeaveIntent(nowNanos, intent);
    leaveBroadcast = SerfCodec.encode(intent);
    return broadcasts.intent(localName, leaveBroadcast);
  }

  /** Broadcasts the leave intent again, for peers that missed it. */
  void rebroadcastLeave() {
    if (!leaveBroadcast.isEmpty()) {
      broadcasts.intent(localName, leaveBroadcast);
    }
  }

  /**
   * Broadcasts a leave intent for a member (Serf: force-leave). A prune is broadcast even if the
   * member is unknown here, because nothing else repairs a missed prune.
   *
   * @throws IllegalArgumentException if the member is unknown; nothing is changed
   */
  void forceLeave(long nowNanos, String name, boolean prune) {
    MemberEntry entry = directory.get(name);
    if (entry == null && !(prune && Names.isValidMember(name))) {
      throw new IllegalArgumentException("unknown member \"" + name + "\"");
    }
    if (name.equals(localName)) {
      return; // the local member would refute its own intent at once
    }
    LeaveIntent intent = new LeaveIntent(clock.tick(), name, prune);
    if (entry == null) {
      rememberPruned(nowNanos, intent);
    } else {
      handleLeaveIntent(nowNanos, intent);
    }
    broadcasts.intent(name, SerfCodec.encode(intent));
  }

  long lTime() {
    return clock.time();
  }
}
