package io.paceline.gossip.internal.swim;

/**
 * Lifeguard's local health multiplier (section IV-A; memberlist: awareness). The score estimates
 * whether this member, rather than its peers, is the one that is slow. It stretches each probe
 * round, so that a slow member waits longer before it suspects a peer.
 *
 * <p>{@link FailureDetector} lowers the score after a successful probe, and raises it after a
 * failed probe without nacks. {@link LocalMember} raises it when it has to refute a suspicion. What
 * we add to this mechanism is in {@link LocalLag}.
 */
final class LocalHealth {
  private final int maxMultiplier;

  /** From 0, which is healthy, to {@code maxMultiplier - 1}. */
  private int score;

  LocalHealth(int maxMultiplier) {
    this.maxMultiplier = maxMultiplier;
  }

  /** Adds {@code delta} to the score, keeping it within its range. */
  void applyDelta(int delta) {
    score = Math.max(0, Math.min(maxMultiplier - 1, score + delta));
  }

  int score() {
    return score;
  }

  /** Returns the timeout multiplied by score + 1, which leaves it unchanged while healthy. */
  long scaleTimeout(long timeoutNanos) {
    return timeoutNanos * (score + 1L);
  }
}
