package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.hash.StableHash;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes peer failures from local isolation by checking whether a majority of members
 * respond to pings (rule F4). Both cases look like a series of failures, but an isolated member
 * must not report that its peers' services don't exist.
 *
 * <p>Each new suspicion starts a round of pings, which usually takes just one round trip to a small
 * sample of peers. This member considers itself isolated if a round fails, or if a suspect is
 * declared dead before any round succeeds. It then retries until a round succeeds. Peers that are
 * declared dead in the meantime still count toward the cluster size, so a minority cannot turn
 * itself into a majority by declaring the rest dead.
 *
 * <p>Until a peer is suspected, this class sends no packets and runs no timers.
 */
public final class MajorityCheck {
  /**
   * How long a minority of members that can still reach each other waits before concluding that the
   * unreachable members have failed.
   */
  public static final Duration HOLD = Duration.ofMinutes(5);

  /** The number of peers in the random sample. A round ends once all but one of them have acked. */
  private static final int SAMPLE = 12;

  /**
   * The maximum number of peers to ping in a round. In larger clusters, a subset of this size
   * stands in for the whole cluster.
   */
  private static final int PANEL = 128;

  /**
   * The length of a round, in probe intervals. Acks are accepted for the whole round, which is
   * longer than any round-trip time or pause that the failure detector tolerates.
   */
  private static final int STEPS = 5;

  private static final int PINGS_PER_STEP = 64;

  /**
   * The size of a round's first batch of TCP pings. Each response triggers two more, as in TCP slow
   * start.
   */
  private static final int FIRST_TCP_PINGS = 8;

  private final SwimCore core;
  private final PendingPings pings;
  private final PushPullExchange pushPulls;

  /**
   * The time at which each peer became suspect. An entry is removed once a later round succeeds.
   */
  private final Map<String, Long> unchecked = new HashMap<>();

  /**
   * Peers that were declared dead while this member had not confirmed that it can reach a majority.
   */
  private final Map<String, PushPullNode> lost = new LinkedHashMap<>();

  private @Nullable Round round;
  private DeadlineQueue.@Nullable Timer nextStep;
  private @Nullable Long lastMajorityNanos;
  private @Nullable Long isolatedSinceNanos;

  MajorityCheck(SwimCore core, PendingPings pings, PushPullExchange pushPulls) {
    this.core = core;
    this.pings = pings;
    this.pushPulls = pushPulls;
  }

  /**
   * Returns when the local member lost contact with the majority, or null if it is not isolated.
   */
  public @Nullable Long isolatedSinceNanos() {
    return isolatedSinceNanos;
  }

  /** Called when a member is added or changes state. */
  public void onStateChanged(long nowNanos, SwimMember member) {
    switch (member.state()) {
      case ALIVE -> onAlive(member.name());
      case SUSPECT -> onSuspect(nowNanos, member.name());
      case DEAD -> onDead(nowNanos, member);
      case LEFT -> forget(member.name());
    }
  }

  private void onAlive(String peer) {
    unchecked.remove(peer);
    if (lost.remove(peer) != null && round != null) {
      // Count the peer as reachable, because it had to ack a ping to become alive again (rule M9).
      round.count(peer);
    }
  }

  private void onSuspect(long nowNanos, String peer) {
    unchecked.put(peer, nowNanos);
    if (nextStep == null) {
      nextStep = core.timers.at(nowNanos, this::step);
    }
  }

  private void onDead(long nowNanos, SwimMember peer) {
    if (isInQuestion()) {
      lost.put(peer.name(), peer.shown());
    }
    Long suspectedNanos = unchecked.get(peer.name());
    if (suspectedNanos != null && !hadMajorityWithinSuspicionTimeout(nowNanos)) {
      isolate(suspectedNanos);
    }
  }

  /**
   * Returns whether a majority was confirmed less than one minimum suspicion timeout ago. Even if
   * this member hears about a suspicion late, the suspicion must have started at least that long
   * before the peer was declared dead.
   */
  private boolean hadMajorityWithinSuspicionTimeout(long nowNanos) {
    long timeoutNanos =
        SwimMath.suspicionMinNanos(
            core.config.suspicion().multiplier(), core.clusterSize(), stepNanos());
    return lastMajorityNanos != null && nowNanos - lastMajorityNanos < timeoutNanos;
  }

  /** Stops counting a peer that is known to be gone, for example because it has left. */
  public void forget(String peer) {
    unchecked.remove(peer);
    lost.remove(peer);
    if (round != null) {
      round.exclude(peer);
    }
  }

  /**
   * Clears the isolated state, treating peers that were suspect or dead at the given time as
   * genuine failures.
   */
  public void accept(long asOfNanos) {
    endRound();
    unchecked.values().removeIf(suspectedNanos -> suspectedNanos - asOfNanos <= 0);
    lost.keySet().retainAll(unchecked.keySet());
    lastMajorityNanos = asOfNanos;
    isolatedSinceNanos = null;
  }

  private boolean isInQuestion() {
    return !unchecked.isEmpty() || isolatedSinceNanos != null;
  }

  /** Marks the local member as isolated and returns the time at which isolation began. */
  private long isolate(long sinceNanos) {
    if (isolatedSinceNanos == null) {
      isolatedSinceNanos = sinceNanos;
    }
    return isolatedSinceNanos;
  }

  /**
   * Sends the next batch of pings. A single timer drives all rounds, so the overall ping rate is
   * bounded.
   */
  private void step(long nowNanos) {
    nextStep = null;
    if (round != null && round.steps == STEPS) {
      onFailed(nowNanos, round);
    }
    if (round == null) {
      if (!isInQuestion()) {
        lost.clear();
        return;
      }
      round = new Round(nowNanos);
    }
    nextStep = core.timers.at(nowNanos + stepNanos(), this::step);
    round.step();
  }

  private void onFailed(long nowNanos, Round failed) {
    endRound();
    long sinceNanos = isolate(failed.startNanos);
    if (failed.acks > 0 && nowNanos - sinceNanos >= HOLD.toNanos()) {
      accept(nowNanos);
    }
  }

  private void endRound() {
    if (round != null) {
      round.silent.values().forEach(voter -> voter.ping.end());
      round.silent.clear();
      round = null;
    }
  }

  private long stepNanos() {
    return core.config.probe().interval().toNanos();
  }

  private List<PushPullNode> sample() {
    return core.table.random(SAMPLE, peer -> isPeerUp(peer.shown())).stream()
        .map(SwimMember::shown)
        .toList();
  }

  /**
   * Returns the peers to ping. The selection is deterministic, because if it changed every round, a
   * large minority would eventually appear to be a majority by chance.
   */
  private List<PushPullNode> panel() {
    long salt = StableHash.of(core.localName);
    return Stream.concat(core.table.shown().stream().filter(this::isPeerUp), lost.values().stream())
        .sorted(Comparator.comparingLong(peer -> StableHash.with(salt, StableHash.of(peer.name()))))
        .limit(PANEL)
        .toList();
  }

  private boolean isPeerUp(PushPullNode member) {
    return member.state().isUp() && !core.isLocal(member.name());
  }

  /** Which set of peers to ping in a round. */
  private enum Scope {
    SAMPLE,
    PANEL
  }

  /** A peer that has yet to respond in the current round. */
  private static final class Voter {
    final PendingPing ping;
    int udpPings;
    boolean triedTcp;

    Voter(PendingPing ping) {
      this.ping = ping;
    }
  }

  private final class Round {
    private final long startNanos;
    private final Map<String, Voter> silent = new LinkedHashMap<>();
    private Scope scope = Scope.SAMPLE;
    private int steps;
    private int acks;
    private int crashed;
    private boolean reconnected;

    Round(long startNanos) {
      this.startNanos = startNanos;
    }

    void step() {
      steps++;
      if (steps == 1 && lost.isEmpty() && isolatedSinceNanos == null && core.table.up() > SAMPLE) {
        ask(Scope.SAMPLE, sample());
      } else if (scope == Scope.SAMPLE) {
        ask(Scope.PANEL, panel());
      } else if (silent.values().stream()
          .allMatch(voter -> voter.udpPings > 0 && !voter.triedTcp)) {
        pingOverTcp(FIRST_TCP_PINGS);
      }
      acceptIfMajority();
      pingOverUdp();
    }

    private void ask(Scope newScope, List<PushPullNode> peers) {
      scope = newScope;
      acks = 0;
      silent.values().forEach(voter -> voter.ping.end());
      silent.clear();
      for (PushPullNode peer : peers) {
        PendingPing ping = pings.addUnguessable(peer.name(), peer.address());
        ping.whenAcked((now, from, ack) -> onAck(now, peer, from));
        ping.whenStreamEnded(now -> onStreamEnded(peer, ping));
        silent.put(peer.name(), new Voter(ping));
      }
    }

    private void pingOverUdp() {
      silent.values().stream()
          .sorted(Comparator.comparingInt(voter -> voter.udpPings))
          .limit(PINGS_PER_STEP)
          .forEach(
              voter -> {
                voter.udpPings++;
                voter.ping.sendUdp();
              });
    }

    /**
     * Pings unresponsive peers over TCP, which works where UDP is blocked and also detects closed
     * ports.
     */
    private void pingOverTcp(int count) {
      silent.values().stream()
          .filter(voter -> !voter.triedTcp)
          .limit(count)
          .forEach(
              voter -> {
                voter.triedTcp = true;
                voter.ping.sendTcp();
              });
    }

    private void onAck(long nowNanos, PushPullNode peer, @Nullable PeerAddress udpSource) {
      if (core.table.isUp(peer.name())) {
        count(peer.name());
        // An ack from a dead peer means that the partition has healed. One push/pull is enough to
        // rediscover all members.
      } else if (!reconnected) {
        reconnected = true;
        pushPulls.open(nowNanos, peer.address());
      }
      if (udpSource == null) {
        pingOverTcp(2);
      }
    }

    /**
     * Called when a TCP ping's stream ends. A refused connection means that the host is reachable
     * but the peer has crashed.
     */
    private void onStreamEnded(PushPullNode peer, PendingPing ping) {
      if (ping.wasRefused()) {
        crashed++;
        exclude(peer.name());
        pingOverTcp(2);
      }
    }

    void count(String peer) {
      acks += silent.containsKey(peer) ? 1 : 0;
      exclude(peer);
    }

    void exclude(String peer) {
      Voter voter = silent.remove(peer);
      if (voter != null) {
        voter.ping.end();
        acceptIfMajority();
      }
    }

    private void acceptIfMajority() {
      if (hasMajority()) {
        accept(startNanos);
      }
    }

    /**
     * Returns whether a majority is reachable. The local member counts toward the majority, so acks
     * from half of the peers are enough. In a two-member cluster, an unresponsive peer is assumed
     * to have crashed, since a crash is indistinguishable from a partition. That assumption is not
     * evidence, so it cannot end an isolation that began when the cluster was larger.
     */
    private boolean hasMajority() {
      boolean hasOnePeer = acks + crashed + silent.size() == 1;
      return switch (scope) {
        case SAMPLE -> silent.size() <= 1;
        case PANEL -> acks >= silent.size() || (hasOnePeer && isolatedSinceNanos == null);
      };
    }
  }
}
