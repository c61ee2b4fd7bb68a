package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import io.paceline.gossip.internal.swim.SuspicionEvent.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Probes many peers at once, after a probe has failed while local health was degraded (our
 * addition, rule M3). SWIM detects a failure quickly because every member probes. If most of them
 * vanish together, the survivors would need minutes to probe the lost peers one by one.
 *
 * <p>The failed probes may also mean that we are slow ourselves, so a sweep pings each peer once
 * per probe interval of the profile, and suspects the peer only after as long as a probe takes at
 * the worst health score (8 s on a LAN).
 */
final class ProbeSweep {
  /** The maximum number of peers in a sweep, which limits the number of its connections. */
  private static final int MAX_PEERS = 128;

  private final SwimContext context;
  private final Membership membership;
  private final PendingPings pings;
  private final EarlyPushPulls pushPulls;
  private final Set<String> pending = new HashSet<>();

  ProbeSweep(
      SwimContext context, Membership membership, PendingPings pings, EarlyPushPulls pushPulls) {
    this.context = context;
    this.membership = membership;
    this.pings = pings;
    this.pushPulls = pushPulls;
  }

  /** Begins a sweep of the peers that match the filter, unless one is in progress. */
  void begin(long nowNanos, Predicate<SwimMember> filter) {
    if (!pending.isEmpty()) {
      return;
    }
    for (SwimMember target : context.table.random(MAX_PEERS, filter)) {
      // A plain ping would move us to the back of every peer's probe order at once.
      PendingPing ping = pings.addForAddress(target.name(), target.address());
      ping.whenAcked((_, _, _) -> onAck(target, ping));
      pending.add(target.name());
      step(nowNanos, target, ping, 0);
    }
  }

  /** Returns whether a sweep has pinged the peer and is still waiting for its ack. */
  boolean awaits(SwimMember peer) {
    return pending.contains(peer.name());
  }

  /**
   * Pings the target again, or suspects it after the last ping. We count pings instead of setting
   * one deadline, so that a pause of this process cannot use up the whole wait.
   */
  private void step(long nowNanos, SwimMember target, PendingPing ping, int sent) {
    SwimConfig.Probe probe = context.config.probe();
    if (sent == probe.maxHealthMultiplier()) {
      end(target, ping);
      context.addToHistory(
          nowNanos,
          target.name(),
          Kind.PROBE_FAILED,
          target.incarnation(),
          "",
          "no ack in a sweep");
      membership.onProbeFailed(nowNanos, target);
      // Broadcasts were wasted on the vanished peers, so we have probably missed some.
      pushPulls.onBroadcastsLost(nowNanos);
      return;
    }
    ping.sendUdp();
    if (sent == probe.maxHealthMultiplier() / 2) {
      ping.sendTcp();
    }
    ping.timeoutAt(nowNanos + probe.interval().toNanos(), now -> step(now, target, ping, sent + 1));
  }

  private void onAck(SwimMember target, PendingPing ping) {
    context.lag.onProbeAnswered();
    end(target, ping);
  }

  private void end(SwimMember target, PendingPing ping) {
    ping.end();
    pending.remove(target.name());
  }
}
