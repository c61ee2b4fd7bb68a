package io.paceline.gossip.internal.serf;

/**
 * A logical clock that gives each message a higher timestamp than any its sender has seen (Lamport,
 * "Time, Clocks, and the Ordering of Events in a Distributed System").
 */
final class LamportClock {
  private final LamportLimit limit;
  private long time = 1;

  LamportClock(LamportLimit limit) {
    this.limit = limit;
  }

  /** Returns the time for the next message, without advancing the clock. */
  long time() {
    return time;
  }

  /** Returns the time for a message that is sent now, and advances the clock past it. */
  long tick() {
    return time++;
  }

  /**
   * Advances the clock past a received Lamport time.
   *
   * @return false if the time exceeds the limit, in which case the clock is unchanged
   */
  boolean witness(long nowNanos, long seen) {
    if (!limit.admits(nowNanos, seen)) {
      return false;
    }
    if (seen >= time) {
      time = seen + 1;
    }
    return true;
  }
}
