package io.paceline.gossip.internal.swim;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lifeguard's local health multiplier (memberlist: awareness). The multiplier increases when this
 * node misses messages that a healthy member would receive. It scales the probe interval, so that a
 * slow process waits longer before suspecting its peers.
 *
 * <p>The multiplier rises only after a probe has failed, which is too late for members that share
 * an overloaded host: their false suspicions would keep it overloaded. This class therefore also
 * tracks how late the local timers run (rule M5).
 */
final class LocalHealth {
  /** Lateness up to one period of a container's CPU quota is normal. */
  private static final long PUNCTUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Starved members wait unevenly: on one host, we measured 3 to 23 s in the same half minute. */
  private static final long LATENESS_MAX_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long POSTPONEMENT_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** An indirect ping waits for a CPU four times, at members that may be just as late. */
  private static final int HOPS = 4;

  private final int scoreMax;
  private int score;
  private long messages;
  private long unansweredProbes;
  private boolean isolated;
  private long graceNanos;
  private long lastTimerNanos;

  LocalHealth(int multiplierMax) {
    this.scoreMax = multiplierMax - 1;
  }

  /** Adds {@code delta} to the score, clamping the result between 0 and the maximum. */
  void apply(int delta) {
    score = Math.max(0, Math.min(scoreMax, score + delta));
  }

  /** Records how late the timers run. Each delay earns a grace period, which then runs down. */
  void onTimer(long nowNanos, long lateNanos) {
    long leftNanos = graceNanos == 0 ? 0 : graceNanos - (nowNanos - lastTimerNanos);
    long earnedNanos = HOPS * Math.min(lateNanos - PUNCTUAL_NANOS, LATENESS_MAX_NANOS);
    graceNanos = Math.max(0, Math.max(leftNanos, earnedNanos));
    lastTimerNanos = nowNanos;
  }

  /**
   * Returns how long to postpone a timeout that is due, or 0 if it may expire. The caller must ask
   * again after that time, because the grace shrinks and grows.
   */
  long postponementNanos(long nowNanos, long dueNanos) {
    return Math.max(0, Math.min(dueNanos + graceNanos - nowNanos, POSTPONEMENT_MAX_NANOS));
  }

  void onMessage() {
    messages++;
  }

  /**
   * Records that a probe was answered, either by an ack from the target or by a nack from a peer.
   */
  void onProbeAnswered() {
    isolated = false;
  }

  /** Records that a probe timed out with no response from the target or any other peer. */
  void onProbeUnanswered(boolean nackWasDue) {
    isolated = true;
    unansweredProbes += nackWasDue ? 1 : 0;
  }

  /**
   * Returns whether the latest probe went unanswered, meaning that no peer is known to be
   * reachable.
   */
  boolean seemsIsolated() {
    return isolated;
  }

  /**
   * Starts watching for local lag. The returned supplier reports whether, since this call, a probe
   * has gone unanswered even though other messages arrived. That suggests that this member is slow
   * to read its input or was temporarily partitioned; a member that is still isolated would receive
   * nothing at all.
   *
   * @param withLatestProbe whether to also count the last probe before this call
   */
  BooleanSupplier watchForLag(boolean withLatestProbe) {
    boolean wasIsolated = withLatestProbe && isolated;
    long messagesBefore = messages;
    long unansweredBefore = unansweredProbes;
    return () -> messages > messagesBefore && (wasIsolated || unansweredProbes > unansweredBefore);
  }

  /** Returns the score, where 0 means healthy. */
  int score() {
    return score;
  }

  long scale(long nanos) {
    return nanos * (score + 1L);
  }
}
