package io.paceline.gossip.internal.swim;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Detects that the local member is running late, or is cut off from its peers (our addition, rules
 * M5 and M6). Lifeguard's {@link LocalHealth} rises only after a probe has failed, and does not
 * affect suspicion timeouts. That is not enough for members that share an overloaded host, because
 * their false suspicions keep the host overloaded. We therefore use two more signals:
 *
 * <ul>
 *   <li><b>Late timers.</b> If our timers fire late, an ack or a refutation may be here but unread.
 *       Each delay earns a grace period, by which we postpone ping and suspicion timeouts.
 *   <li><b>Unanswered probes.</b> If a probe gets neither an ack nor a nack, the fault is probably
 *       ours. We are <i>isolated</i> until a probe is answered, and <i>lagging</i> if other
 *       messages still arrive. This catches a slow network, which makes no timer late.
 * </ul>
 */
final class LocalLag {
  /** A healthy container can be throttled for one period of its CPU quota, which is this long. */
  private static final long TOLERATED_LATENESS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The most lateness that counts toward the grace period. It is high because CPU starvation is
   * uneven: on one host, we measured delays of 3 to 23 s within the same half minute.
   */
  private static final long MAX_LATENESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long a timeout is postponed at a time, before the grace period is checked again. */
  private static final long MAX_POSTPONEMENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** An indirect ping takes four hops, and each may be delayed as much as we are. */
  private static final int HOPS = 4;

  private long graceNanos;
  private long lastTimerNanos;

  private long messagesReceived;
  private long unansweredProbes;
  private boolean isolated;

  // ---- late timers ----

  /** Records how late a timer fired. The grace period runs down unless a new delay extends it. */
  void onTimer(long nowNanos, long lateNanos) {
    long leftNanos = graceNanos == 0 ? 0 : graceNanos - (nowNanos - lastTimerNanos);
    long earnedNanos = HOPS * Math.min(lateNanos - TOLERATED_LATENESS_NANOS, MAX_LATENESS_NANOS);
    graceNanos = Math.max(0, Math.max(leftNanos, earnedNanos));
    lastTimerNanos = nowNanos;
  }

  /**
   * Returns how long to postpone a timeout that was due at {@code dueNanos}, or 0 if it may expire.
   * The caller must ask again after that time, because the grace period may have changed.
   */
  long postponementNanos(long nowNanos, long dueNanos) {
    return Math.clamp(dueNanos + graceNanos - nowNanos, 0, MAX_POSTPONEMENT_NANOS);
  }

  // ---- unanswered probes ----

  void onMessage() {
    messagesReceived++;
  }

  /** Records that a probe got an ack from its target, or a nack from a helper. */
  void onProbeAnswered() {
    isolated = false;
  }

  /**
   * Records that a probe got neither an ack nor a nack.
   *
   * @param nackExpected whether a helper should have sent a nack; if not, the silence is no
   *     evidence of lag
   */
  void onProbeUnanswered(boolean nackExpected) {
    isolated = true;
    unansweredProbes += nackExpected ? 1 : 0;
  }

  /** Returns whether the latest probe went unanswered, so that no peer is known to be reachable. */
  boolean seemsIsolated() {
    return isolated;
  }

  /**
   * Starts watching for lag. The returned supplier reports whether, since this call, a probe has
   * gone unanswered even though other messages arrived. That suggests that this member is slow to
   * read its input or was temporarily partitioned; a member that is still isolated would receive
   * nothing at all.
   *
   * @param withLatestProbe whether to also count the last probe before this call
   */
  BooleanSupplier watchForLag(boolean withLatestProbe) {
    boolean wasIsolated = withLatestProbe && isolated;
    long messagesBefore = messagesReceived;
    long unansweredBefore = unansweredProbes;
    return () ->
        messagesReceived > messagesBefore && (wasIsolated || unansweredProbes > unansweredBefore);
  }
}
