package io.paceline.gossip.swim;

import io.paceline.common.ratelimit.TokenBucket;
import io.paceline.gossip.message.Message.Ack;
import io.paceline.gossip.message.Message.Ping;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The failure detector (SWIM section 3.1, Lifeguard). It probes one member per protocol period,
 * usually the one that has been silent for longest; see also {@link EarlyProbes}. A round starts
 * with a direct ping. Without a timely ack, indirect pings and a TCP ping follow. Without any ack
 * by the end of the period, the member becomes suspect.
 *
 * <p>One round runs at a time. Rounds take longer for a distant member, and while local health is
 * degraded. The cycle catches up on one missed tick, because a failed round lasts until the next
 * tick, and would otherwise cost two intervals.
 */
final class ProbeCycle {
  private final SwimCore core;
  private final LocalMember local;
  private final Membership membership;
  private final Dissemination gossip;
  private final PendingPings pings;
  private final EarlyProbes early;
  private final PeerPaths paths;
  private final UnreachableAddress unreachable;

  private final long intervalNanos;
  private final TokenBucket requests;
  private @Nullable Round round;
  private boolean tickMissed;
  private int ticksSincePurge;

  ProbeCycle(
      SwimCore core,
      LocalMember local,
      Membership membership,
      Dissemination gossip,
      PendingPings pings,
      EarlyProbes early,
      PeerPaths paths) {
    this.core = core;
    this.local = local;
    this.membership = membership;
    this.gossip = gossip;
    this.pings = pings;
    this.early = early;
    this.paths = paths;
    this.unreachable = new UnreachableAddress(core);
    this.intervalNanos = core.config.probe().interval().toNanos();
    this.requests = TokenBucket.onePer(core.config.probe().interval());
  }

  void start(long nowNanos) {
    scheduleTick(nowNanos + core.random.nextLong(intervalNanos));
  }

  private void scheduleTick(long atNanos) {
    core.timers.at(atNanos, now -> onTick(now, atNanos));
  }

  private void onTick(long nowNanos, long tickNanos) {
    if (local.isLeaving()) {
      return; // our suspicions no longer count
    }
    long missed = (nowNanos - tickNanos) / intervalNanos;
    scheduleTick(tickNanos + (missed + 1) * intervalNanos);
    purgeIfDue(nowNanos);
    tickMissed = round != null;
    if (!tickMissed) {
      beginNext(nowNanos);
    }
  }

  /**
   * Purges dead members once per pass over all members, as memberlist does, so that the average
   * tick costs the same in a cluster of any size.
   */
  private void purgeIfDue(long nowNanos) {
    if (++ticksSincePurge >= core.clusterSize()) {
      membership.purge(nowNanos);
      ticksSincePurge = 0;
    }
  }

  private void beginNext(long nowNanos) {
    tickMissed = false;
    SwimMember target = early.take();
    if (target == null) {
      target = core.table.nextToProbe(member -> isProbed(nowNanos, member));
    }
    if (target != null) {
      begin(nowNanos, target);
    }
  }

  private boolean isProbed(long nowNanos, SwimMember member) {
    return member.state().isUp()
        && !core.isLocal(member.name())
        && !core.delegate.isRestarting(nowNanos, member);
  }

  // ---- the three stages of a round ----

  private void begin(long nowNanos, SwimMember target) {
    long timeoutNanos = pings.roundTrips().probeTimeoutNanos(target.name());
    // An indirect ping takes two round trips, and so does one over TCP.
    long indirectNanos = 2 * pings.roundTrips().timeoutNanos(target.name());
    long lengthNanos = Math.max(roundNanos(), timeoutNanos + indirectNanos);
    Round begun =
        new Round(
            pings.add(target.name(), target.address()), target, nowNanos, nowNanos + lengthNanos);
    round = begun;
    begun.ping.whenAcked((now, from, ack) -> onAck(now, begun, from, ack));
    begun.ping.timeoutAt(nowNanos + timeoutNanos, now -> goIndirect(now, begun));
    Ping ping = begun.ping.message();
    if (isAlive(target)) {
      gossip.sendWithBroadcasts(nowNanos, target, ping);
    } else {
      sendWithSuspect(target, ping);
    }
  }

  private static boolean isAlive(SwimMember target) {
    return target.state() == SwimState.ALIVE;
  }

  /** Returns the length of a round, which grows while the local health is degraded. */
  private long roundNanos() {
    return core.health.scale(intervalNanos);
  }

  /**
   * Sends a ping together with the suspicion (Lifeguard's buddy system), so that the suspect can
   * refute it with its ack.
   */
  private void sendWithSuspect(SwimMember target, Ping ping) {
    core.out.packet(
        target.address(),
        List.of(ping, target.suspectOrDeadMessage(core.localName)),
        target.versions().protocolMax() >= Versions.CRC);
  }

  private void goIndirect(long nowNanos, Round of) {
    of.indirect = true;
    of.ping.timeoutAt(of.deadlineNanos, now -> onRoundOver(now, of));
    for (SwimMember helper : helpers(nowNanos, of.target)) {
      boolean nack = sendsNacks(helper);
      of.nacksExpected += nack ? 1 : 0;
      of.helpers.add(helper.name());
      gossip.sendWithBroadcasts(nowNanos, helper, of.ping.indirect(nack));
    }
    if (of.target.versions().protocolMax() >= Versions.TCP_PING) {
      of.tcpPinged = true;
      of.ping.sendTcp();
    }
  }

  private List<SwimMember> helpers(long nowNanos, SwimMember target) {
    return core.table.random(
        core.config.probe().indirectChecks(),
        m ->
            m.state() == SwimState.ALIVE
                && isProbed(nowNanos, m)
                && !m.name().equals(target.name()));
  }

  private static boolean sendsNacks(SwimMember helper) {
    return helper.versions().protocolMax() >= Versions.NACK;
  }

  private void onRoundOver(long nowNanos, Round of) {
    finish(of);
    conclude(nowNanos, of);
    if (tickMissed && !local.isLeaving()) {
      beginNext(nowNanos);
    }
  }

  private void conclude(long nowNanos, Round of) {
    if (of.tcpAcked) {
      core.health.apply(-1); // reachable, though datagrams get lost
      core.counters.increment(SwimCounter.PROBES_ACKED_BY_TCP);
      paths.check(nowNanos, of.target.address());
      return;
    }
    core.health.apply(of.healthDelta());
    if (of.ping.nacks() > 0) {
      core.health.onProbeAnswered();
    } else {
      core.health.onProbeUnanswered(of.nacksExpected > 0);
    }
    core.counters.increment(SwimCounter.PROBES_FAILED);
    core.suspicionHistory.add(of.target.name(), of.failure(nowNanos));
    membership.onProbeFailed(nowNanos, of.target);
  }

  private void finish(Round of) {
    round = null;
    of.ping.end();
  }

  // ---- inputs ----

  /**
   * Probes a peer that the layer above suspects of having failed. An extra round starts at once. If
   * a round is running, the peer becomes the target of the next one.
   */
  void onRequest(long nowNanos, String name) {
    SwimMember target = core.table.get(name);
    Round running = round;
    if (target == null
        || !isProbed(nowNanos, target)
        || local.isLeaving()
        || (running != null && running.target.name().equals(name))
        || !requests.tryTake(nowNanos)) {
      return;
    }
    core.counters.increment(SwimCounter.PROBES_REQUESTED);
    if (running == null && !tickMissed) {
      begin(nowNanos, target);
    } else {
      early.onRequested(name);
    }
  }

  /**
   * Handles an ack. An ack over UDP ends the round. After an ack over TCP, the round continues, to
   * find out whether UDP works.
   */
  private void onAck(long nowNanos, Round of, @Nullable PeerAddress from, Ack ack) {
    core.health.onProbeAnswered();
    if (from == null) {
      of.tcpAcked = true;
      return;
    }
    finish(of);
    core.health.apply(-1);
    core.counters.increment(
        of.indirect ? SwimCounter.PROBES_ACKED_INDIRECTLY : SwimCounter.PROBES_ACKED);
    if (from.equals(of.target.address()) || !of.indirect) {
      pings.roundTrips().record(nowNanos, of.target.name(), nowNanos - of.startNanos);
    }
    if (!of.indirect) { // as in memberlist, only a timely ack moves the coordinate
      core.delegate.onPingAcked(nowNanos, of.target, nowNanos - of.startNanos, ack.payload());
    } else if (!from.equals(of.target.address())) {
      paths.check(nowNanos, of.target.address());
    }
    unreachable.onAck(nowNanos, ack);
  }

  /** One probe of a member, from the direct ping until the first ack or the end of the period. */
  private static final class Round {
    final PendingPing ping;
    final SwimMember target;
    final long startNanos;
    final long deadlineNanos;

    boolean indirect;
    final List<String> helpers = new ArrayList<>();
    int nacksExpected;
    boolean tcpPinged;
    boolean tcpAcked;

    Round(PendingPing ping, SwimMember target, long startNanos, long deadlineNanos) {
      this.ping = ping;
      this.target = target;
      this.startNanos = startNanos;
      this.deadlineNanos = deadlineNanos;
    }

    /**
     * Returns the effect of a failed round on local health (Lifeguard). One timely nack proves that
     * this member is responsive, so the other nacks may be missing only because of a partition
     * (rule M5).
     */
    int healthDelta() {
      return ping.nacks() > 0 ? 0 : Math.max(1, nacksExpected);
    }

    /** Returns a record of the missing acks, for the suspicion history. */
    SuspicionRecord failure(long nowNanos) {
      String detail =
          "no direct ack"
              + (helpers.isEmpty()
                  ? ", no peer for an indirect probe"
                  : ", none through " + helpers)
              + (tcpPinged ? ", none over TCP" : "")
              + "; nacks "
              + ping.nacks()
              + " of "
              + nacksExpected;
      return new SuspicionRecord(
          nowNanos, SuspicionEvent.Kind.PROBE_FAILED, target.incarnation(), "", detail);
    }
  }
}
