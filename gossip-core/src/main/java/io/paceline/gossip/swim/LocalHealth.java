package io.paceline.gossip.swim;

/**
 * Lifeguard's local health multiplier (memberlist: awareness). It grows when this node misses
 * messages that a healthy member would receive. It stretches the probe interval, so that a slow
 * process suspects its peers later.
 */
final class LocalHealth {
  private final int scoreMax;
  private int score;

  LocalHealth(int multiplierMax) {
    this.scoreMax = multiplierMax - 1;
  }

  /** Adds a delta to the score, which stays between 0 and the maximum. */
  void apply(int delta) {
    score = Math.max(0, Math.min(scoreMax, score + delta));
  }

  /** 0 is healthy. */
  int score() {
    return score;
  }

  long scale(long nanos) {
    return nanos * (score + 1L);
  }
}
