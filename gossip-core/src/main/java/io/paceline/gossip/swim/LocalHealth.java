package io.paceline.gossip.swim;

import java.util.function.BooleanSupplier;

/**
 * Lifeguard's local health multiplier (memberlist: awareness). It grows when this node misses
 * messages that a healthy member would receive. It stretches the probe interval, so that a slow
 * process suspects its peers later.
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

  /** Adds a delta to the score, which stays between 0 and the maximum. */
  void apply(int delta) {
    score = Math.max(0, Math.min(scoreMax, score + delta));
  }

  void onMessage() {
    messages++;
  }

  /** Records that the target of a probe has acked, or that a peer has sent a nack. */
  void onProbeAnswered() {
    isolated = false;
  }

  /** Records that neither the target of a probe nor any other peer has responded in time. */
  void onProbeUnanswered(boolean nackWasDue) {
    isolated = true;
    unansweredProbes += nackWasDue ? 1 : 0;
  }

  /** Returns whether the latest probe went unanswered, so that no peer is known to be reachable. */
  boolean seemsIsolated() {
    return isolated;
  }

  /**
   * Returns a check for local lag. The check returns true if, since this call, a probe went
   * unanswered even though other messages arrived. The local member is then probably slow to read
   * its input, or was partitioned for part of that time. A member that is still isolated receives
   * nothing.
   *
   * @param withLatestProbe whether the probe before this call counts, too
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
