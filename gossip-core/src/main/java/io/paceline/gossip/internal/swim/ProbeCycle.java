package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The failure detector (SWIM section 3.1, Lifeguard). It probes one member per protocol period,
 * usually the one that has been silent the longest; see also {@link EarlyProbes}. Each round starts
 * with a direct ping. If that times out, indirect pings and a TCP ping are sent. If no ack arrives
 * by the end of the period, the member becomes suspect.
 *
 * <p>Only one round runs at a time. Rounds last longer if the target is distant or local health is
 * degraded. If a tick is missed during a failed round, the next round starts as soon as that round
 * ends. Otherwise every failure would cost two intervals, because a failed round is still running
 * at the next tick.
 *
 * <p>A member's {@link Tuning} may shorten the period to less than the round trip to a distant
 * peer. A round is therefore shorter than the profile's only if its target has been measured.
 */
final class ProbeCycle {
  private final SwimCore core;
  private final LocalMember local;
  private final Membership membership;
  private final Dissemination gossip;
  private final PendingPings pings;
  private final EarlyProbes early;
  private final ProbeSweep sweep;
  private final PeerPaths paths;
  final UnreachableAddress unreachable;

  private final TokenBucket requests;
  private Tuning tuning = Tuning.NONE;
  private long intervalNanos;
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
      ProbeSweep sweep,
      PeerPaths paths) {
    this.core = core;
    this.local = local;
    this.membership = membership;
    this.gossip = gossip;
    this.pings = pings;
    this.early = early;
    this.sweep = sweep;
    this.paths = paths;
    this.unreachable = new UnreachableAddress(core);
    this.requests = TokenBucket.onePer(core.config.probe().interval());
  }

  void start(long nowNanos) {
    tuning = core.tuningOf(core.localMember());
    intervalNanos = tuning.probeIntervalNanos(core.config);
    scheduleTick(nowNanos + core.random.nextLong(intervalNanos));
  }

  private void scheduleTick(long atNanos) {
    core.timers.at(atNanos, now -> onTick(now, atNanos));
  }

  private void onTick(long nowNanos, long tickNanos) {
    if (local.isLeaving()) {
      // Stop probing, because a leaving member's suspicions no longer matter.
      return;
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
   * Purges dead members once per full probe cycle, as memberlist does. This keeps the amortized
   * cost per tick independent of the cluster size.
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
    PeerRoundTrips roundTrips = pings.roundTrips();
    long timeoutNanos = roundTrips.probeTimeoutNanos(target.name(), tuning);
    // Indirect pings and TCP pings each take two round trips.
    long indirectNanos = 2 * roundTrips.timeoutNanos(target.name());
    long lengthNanos = Math.max(roundNanos(), timeoutNanos + indirectNanos);
    if (!roundTrips.isMeasured(target.name())) {
      lengthNanos = Math.max(lengthNanos, roundTrips.longestNanos());
    }
    PendingPing pending = pings.add(target.name(), target.address());
    Round begun = new Round(pending, target, nowNanos, timeoutNanos, lengthNanos);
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

  /** Returns the duration of a probe round, which increases when local health is degraded. */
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
    of.ping.timeoutAt(of.endNanos(nowNanos), now -> onRoundOver(now, of));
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

  /**
   * Picks the peers for indirect pings, avoiding those that the current sweep is waiting for.
   * Vanished helpers send no nack, so this member would wrongly conclude that it is lagging (rule
   * M5).
   */
  private List<SwimMember> helpers(long nowNanos, SwimMember target) {
    int count = core.config.probe().indirectChecks();
    Predicate<SwimMember> canHelp =
        m -> isAlive(m) && isProbed(nowNanos, m) && !m.name().equals(target.name());
    List<SwimMember> responsive = core.table.random(count, canHelp.and(m -> !sweep.awaits(m)));
    return responsive.isEmpty() ? core.table.random(count, canHelp) : responsive;
  }

  private static boolean sendsNacks(SwimMember helper) {
    return helper.versions().protocolMax() >= Versions.NACK;
  }

  private void onRoundOver(long nowNanos, Round of) {
    finish(of);
    if (of.lengthNanos < pings.roundTrips().longestNanos()) {
      // The route may have become longer than the round. No probe could ever measure that.
      pings.roundTrips().measure(nowNanos, of.target.name());
    }
    conclude(nowNanos, of);
    if (tickMissed && !local.isLeaving()) {
      beginNext(nowNanos);
    }
  }

  private void conclude(long nowNanos, Round of) {
    if (of.tcpAcked) {
      // Count the probe as a success. The peer is reachable over TCP, even though UDP packets are
      // being lost.
      core.health.apply(-1);
      core.counters.increment(SwimCounter.PROBES_ACKED_BY_TCP);
      paths.check(nowNanos, of.target.address());
      return;
    }
    if (of.nacksExpected > 0 && core.health.score() > 0) {
      // Probing has already slowed down, and only an ack can speed it up again.
      sweep.begin(nowNanos, member -> isProbed(nowNanos, member));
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
   * Probes a peer that the upper layer suspects has failed. Starts an extra round immediately or,
   * if a round is already running, makes the peer the next target.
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
   * Handles an ack. A UDP ack ends the round, but a TCP ack leaves it running to find out whether
   * UDP also works.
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
    // As in memberlist, update the network coordinate only if the direct ping was acked in time.
    if (!of.indirect) {
      core.delegate.onPingAcked(nowNanos, of.target, nowNanos - of.startNanos, ack.payload());
    } else if (!from.equals(of.target.address())) {
      paths.check(nowNanos, of.target.address());
    }
    unreachable.onAck(nowNanos, from, ack);
  }

  /**
   * A single probe of a member, lasting from the direct ping until the first ack or the end of the
   * protocol period.
   */
  private static final class Round {
    final PendingPing ping;
    final SwimMember target;
    final long startNanos;
    final long directNanos;
    final long lengthNanos;

    boolean indirect;
    final List<String> helpers = new ArrayList<>();
    int nacksExpected;
    boolean tcpPinged;
    boolean tcpAcked;

    Round(
        PendingPing ping, SwimMember target, long startNanos, long directNanos, long lengthNanos) {
      this.ping = ping;
      this.target = target;
      this.startNanos = startNanos;
      this.directNanos = directNanos;
      this.lengthNanos = lengthNanos;
    }

    /** Returns when the round ends. The indirect pings get their full time, even if sent late. */
    long endNanos(long indirectStartNanos) {
      return indirectStartNanos + lengthNanos - directNanos;
    }

    /**
     * Returns the local health penalty for a failed round (Lifeguard). There is no penalty if any
     * nack arrived in time, since that proves this member is responsive and the other nacks may
     * have been lost to a partition (rule M5).
     */
    int healthDelta() {
      return ping.nacks() > 0 ? 0 : Math.max(1, nacksExpected);
    }

    /** Returns a suspicion history entry describing which pings went unanswered. */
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
