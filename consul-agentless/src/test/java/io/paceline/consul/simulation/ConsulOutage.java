package io.paceline.consul.simulation;

import io.paceline.testing.VirtualTime;
import java.time.Duration;

/**
 * Records when a component was down. The checker tolerates a wrong answer only if a recorded outage
 * explains it.
 */
final class ConsulOutage {
  private final VirtualTime time;
  private boolean ongoing;
  private long changedAt = Long.MIN_VALUE / 2;

  ConsulOutage(VirtualTime time) {
    this.time = time;
  }

  void set(boolean broken) {
    if (broken != ongoing) {
      ongoing = broken;
      touch();
    }
  }

  /** Records an instantaneous fault, such as data loss. */
  void touch() {
    changedAt = time.now();
  }

  boolean isOngoing() {
    return ongoing;
  }

  /**
   * Returns whether at least the given duration has passed since the outage last started or ended.
   */
  boolean isUnchangedFor(Duration duration) {
    return time.now() - changedAt >= duration.toNanos();
  }

  /** Returns whether this outage last changed state no later than {@code other} did. */
  boolean precedes(ConsulOutage other) {
    return other.changedAt - changedAt >= 0;
  }

  /** Returns whether the component has been up for at least the given duration. */
  boolean isOverFor(Duration duration) {
    return !ongoing && isUnchangedFor(duration);
  }
}
