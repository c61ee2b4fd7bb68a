package io.paceline.gossip.serf;

/**
 * Counts messages so that a later one has a higher number than all that its sender had seen
 * (Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System").
 */
final class LamportClock {
  private final LamportLimit limit;
  private long time = 1;

  LamportClock(LamportLimit limit) {
    this.limit = limit;
  }

  /** The number for the next message; it does not move the clock. */
  long time() {
    return time;
  }

  /** The number for a message that leaves now; the clock moves past it. */
  long tick() {
    return time++;
  }

  /**
   * Advances the clock past a received Lamport time.
   *
   * @return false if it is beyond the limit; nothing is changed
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
