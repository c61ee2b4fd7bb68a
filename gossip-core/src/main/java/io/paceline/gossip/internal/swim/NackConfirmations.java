package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.swim.PendingPings.PendingPing;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks peers to confirm one suspicion that is overdue (our addition, rule M4). Lifeguard waits for
 * confirmations to arrive by gossip, but each is gossiped only once, and peers stop probing a
 * member that they have declared dead. If we missed those messages, our callers would keep using
 * the suspect, and we would wait for the maximum timeout. So for as long as confirmations are
 * missing, we periodically ask a few peers to ping the suspect. If none of them gets an ack, their
 * nacks count as confirmations.
 */
final class NackConfirmations {
  private final SwimContext context;
  private final PendingPings pings;
  private final String suspectName;
  private final long intervalNanos;
  private final BooleanSupplier isNeeded;
  private final LongConsumer onConfirmed;

  private DeadlineQueue.@Nullable Timer next;
  private int count;
  private boolean canceled;

  /**
   * Creates the requests for one suspicion.
   *
   * @param minTimeoutNanos the minimum timeout of the suspicion
   * @param isNeeded whether the suspicion still lacks confirmations
   * @param onConfirmed called with the current time whenever {@link #count} has risen
   */
  NackConfirmations(
      SwimContext context,
      PendingPings pings,
      String suspectName,
      long minTimeoutNanos,
      BooleanSupplier isNeeded,
      LongConsumer onConfirmed) {
    this.context = context;
    this.pings = pings;
    this.suspectName = suspectName;
    // A longer timeout than the profile's (rule M23) must not delay the callers' failover.
    long profileNanos = Tuning.NONE.minSuspicionNanos(context.config, context.clusterSize());
    this.intervalNanos = Math.min(minTimeoutNanos, profileNanos);
    this.isNeeded = isNeeded;
    this.onConfirmed = onConfirmed;
  }

  /** Schedules the next request. */
  void schedule(long nowNanos) {
    next = context.timers.at(nowNanos + intervalNanos, this::onOverdue);
  }

  void cancel() {
    canceled = true;
    if (next != null) {
      next.cancel();
    }
  }

  /** Returns the most nacks that one request has received. */
  int count() {
    return count;
  }

  private void onOverdue(long nowNanos) {
    schedule(nowNanos);
    SwimMember suspect = context.table.get(suspectName);
    if (suspect != null
        && isNeeded.getAsBoolean()
        && !context.delegate.isRestarting(nowNanos, suspect)) {
      pingIndirectly(nowNanos, suspect);
    }
  }

  private void pingIndirectly(long nowNanos, SwimMember suspect) {
    SwimConfig.Probe probe = context.config.probe();
    PendingPing ping = pings.add(suspect.name(), suspect.address());
    ping.whenAcked((_, _, _) -> ping.end());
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
    if (!canceled && ping.nacks() > count) {
      count = ping.nacks();
      onConfirmed.accept(nowNanos);
    }
  }
}
