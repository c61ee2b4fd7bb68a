package io.paceline.gossip.swim;

import io.paceline.gossip.cluster.SuspicionEvent;
import io.paceline.gossip.swim.PendingPings.PendingPing;
import java.util.ArrayList;
import java.util.List;

/** One member being probed: from the direct ping to the first ack or to the round's end. */
final class ProbeRound {
  final PendingPing ping;
  final SwimMember target;
  final long startNanos;
  final long deadlineNanos;

  boolean indirect;
  final List<String> helpers = new ArrayList<>();
  int nacksExpected;
  boolean tcpPinged;
  boolean tcpAcked;

  ProbeRound(PendingPing ping, SwimMember target, long startNanos, long deadlineNanos) {
    this.ping = ping;
    this.target = target;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * The effect of a failed round on local health (Lifeguard). Missing nacks count against it. If no
   * nack was expected, the failure itself does.
   */
  int healthDelta() {
    return nacksExpected > 0 ? Math.max(0, nacksExpected - ping.nacks()) : 1;
  }

  /** Whether a failed round got none of the nacks that were due. */
  boolean isUnanswered() {
    return nacksExpected > 0 && ping.nacks() == 0;
  }

  /** Which acks are missing, for the history of the suspicion. */
  SuspicionRecord failure(long nowNanos) {
    String detail =
        "no direct ack"
            + (helpers.isEmpty() ? ", no peer for an indirect probe" : ", none through " + helpers)
            + (tcpPinged ? ", none over TCP" : "")
            + "; nacks "
            + ping.nacks()
            + " of "
            + nacksExpected;
    return new SuspicionRecord(
        nowNanos, SuspicionEvent.Kind.PROBE_FAILED, target.incarnation(), "", detail);
  }
}
