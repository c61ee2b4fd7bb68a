package io.paceline.gossip.internal.swim;

import java.util.function.BooleanSupplier;

/**
 * Lifeguard's local health multiplier (memberlist: awareness). The multiplier increases when this
 * node misses messages that a healthy member would receive. It scales the probe interval, so that a
 * slow process waits longer before suspecting its peers.
 */
final class LocalHealth {
  private final int scoreMax;
  private int score;
  private long messages;
  private long unansweredProbes;
  private boolean isolated;

  LocalHealth(int multiplierMax) {
    this.scoreMax = multiplierMax - 1;
  }

  /** Adds {@code delta} to the score, clamping the result between 0 and the maximum. */
  void apply(int delta) {
    score = Math.max(0, Math.min(scoreMax, score + delta));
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
