package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers to confirm one suspicion that is overdue (our addition, rule M4). Lifeguard waits for
 * confirmations to arrive by gossip, but peers stop probing a member once they have declared it
 * dead. If we missed their dead message, no confirmation would ever come, and we would wait for the
 * maximum timeout. So each time the minimum timeout passes, we ask a few peers to ping the suspect.
 * If none of them gets an ack, their nacks count as confirmations.
 */
final class NackConfirmations {
  private final SwimContext context;
  private final PendingPings pings;
  private final String suspectName;
  private final SuspicionTimeout timeout;
  private final LongConsumer onConfirmed;

  private DeadlineQueue.@Nullable Timer next;
  private int count;
  private boolean canceled;

  /** {@code onConfirmed} is called with the current time whenever {@link #count} has risen. */
  NackConfirmations(
      SwimContext context,
      PendingPings pings,
      String suspectName,
      SuspicionTimeout timeout,
      LongConsumer onConfirmed) {
    this.context = context;
    this.pings = pings;
    this.suspectName = suspectName;
    this.timeout = timeout;
    this.onConfirmed = onConfirmed;
  }

  /** Schedules the next request for when the minimum suspicion timeout has passed. */
  void schedule(long nowNanos) {
    next = context.timers.at(nowNanos + timeout.minNanos(), this::onOverdue);
  }

  void cancel() {
    canceled = true;
    if (next != null) {
      next.cancel();
    }
  }

  /** Returns the most nacks that one request has received, up to the expected confirmations. */
  int count() {
    return count;
  }

  private void onOverdue(long nowNanos) {
    schedule(nowNanos);
    SwimMember suspect = context.table.get(suspectName);
    if (suspect != null
        && timeout.confirmations() < timeout.expectedConfirmations()
        && count < timeout.expectedConfirmations()
        && !context.delegate.isRestarting(nowNanos, suspect)) {
      pingIndirectly(nowNanos, suspect);
    }
  }

  private void pingIndirectly(long nowNanos, SwimMember suspect) {
    SwimConfig.Probe probe = context.config.probe();
    PendingPing ping = pings.add(suspect.name(), suspect.address());
    ping.whenAcked((now, from, ack) -> ping.end());
    // Paceline peers nack within this member's probe interval, and Serf agents within the
    // profile's.
    long nackNanos =
        Math.max(
            context.tuningOf(context.localMember()).probeIntervalNanos(context.config),
            probe.interval().toNanos());
    // An indirect ping takes two round trips.
    long waitNanos = nackNanos + 2 * pings.roundTrips().timeoutNanos(suspect.name());
    ping.timeoutAt(nowNanos + waitNanos, now -> onNoAck(now, ping));
    for (SwimMember helper : context.sampleAlivePeers(probe.indirectChecks())) {
      context.out.packet(helper.address(), List.of(ping.indirect(true)), false);
    }
  }

  private void onNoAck(long nowNanos, PendingPing ping) {
    ping.end();
    int nacks = Math.min(ping.nacks(), timeout.expectedConfirmations());
    if (!canceled && nacks > count) {
      count = nacks;
      onConfirmed.accept(nowNanos);
    }
  }
}
