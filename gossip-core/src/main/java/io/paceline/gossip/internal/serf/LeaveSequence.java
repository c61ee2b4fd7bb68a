package io.paceline.gossip.internal.serf;

import io.paceline.gossip.internal.swim.BroadcastQueue.Broadcast;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.SwimView;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Performs a graceful leave. It broadcasts the leave intent and then the SWIM leave message,
 * waiting for each broadcast to finish. The node then stays up briefly, so that the leave
 * propagates before probes start to fail.
 *
 * <p>The order matters, because a member is considered failed if its SWIM leave arrives before its
 * intent. In a small cluster, the intent is sent so few times that a peer may miss it, so it is
 * resent in the same packets as the SWIM leave.
 *
 * <p>A node without peers first waits for any pending join, because the remote node may already
 * list it as a member. Every wait has a timeout.
 */
final class LeaveSequence {
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /** How long to wait for a pending join before leaving. Shorter than the node's leave timeout. */
  private static final long JOIN_WAIT_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * The timeout for each of the two leave broadcasts. Both timeouts plus the propagation delay must
   * fit within the node's shutdown deadline; otherwise peers treat the shutdown as a crash.
   */
  private static final long BROADCAST_NANOS = Duration.ofMillis(1_500).toNanos();

  private final Duration propagateDelay;
  private final SwimView swim;
  private final Intents intents;
  private final BooleanSupplier hasPeers;
  private final Runnable finished;

  private boolean begun;

  /**
   * Creates the sequence. {@code hasPeers} returns whether there are any peers to receive the
   * broadcasts.
   */
  LeaveSequence(
      Duration propagateDelay,
      SwimView swim,
      Intents intents,
      BooleanSupplier hasPeers,
      Runnable finished) {
    this.propagateDelay = propagateDelay;
    this.swim = swim;
    this.intents = intents;
    this.hasPeers = hasPeers;
    this.finished = finished;
  }

  /** Begins the leave. Further calls do nothing. */
  void begin(long nowNanos) {
    if (begun) {
      return;
    }
    begun = true;
    await(
        nowNanos,
        () -> hasPeers.getAsBoolean() || !swim.isJoinPending(),
        nowNanos + JOIN_WAIT_NANOS,
        this::announce);
  }

  boolean isBegun() {
    return begun;
  }

  private void announce(long nowNanos) {
    Broadcast intent = intents.announceLeave(nowNanos);
    await(
        nowNanos,
        () -> intent.isFinished() || !hasPeers.getAsBoolean(),
        nowNanos + BROADCAST_NANOS,
        this::leaveSwim);
  }

  private void leaveSwim(long nowNanos) {
    intents.rebroadcastLeave();
    swim.leave(nowNanos);
    await(nowNanos, swim::isLeaveBroadcastDone, nowNanos + BROADCAST_NANOS, this::linger);
  }

  private void linger(long nowNanos) {
    long delayNanos = hasPeers.getAsBoolean() ? propagateDelay.toNanos() : 0;
    swim.timers().at(nowNanos + delayNanos, _ -> finished.run());
  }

  private void await(
      long nowNanos, BooleanSupplier done, long deadlineNanos, DeadlineQueue.Action next) {
    if (done.getAsBoolean() || nowNanos - deadlineNanos >= 0) {
      next.run(nowNanos);
    } else {
      swim.timers().at(nowNanos + POLL_NANOS, now -> await(now, done, deadlineNanos, next));
    }
  }
}
