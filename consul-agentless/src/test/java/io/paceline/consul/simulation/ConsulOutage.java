package io.paceline.consul.simulation;

import io.paceline.testing.VirtualTime;
import java.time.Duration;

/**
 * Records when one component was down. The checker tolerates wrong answers only because of these
 * outages.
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

  /** Returns whether it has neither begun nor ended within the given time. */
  boolean isUnchangedFor(Duration duration) {
    return time.now() - changedAt >= duration.toNanos();
  }

  /** Returns whether it last began or ended at least the given time before the other one did. */
  boolean precedes(ConsulOutage other, Duration margin) {
    return other.changedAt - changedAt >= margin.toNanos();
  }

  /** Returns whether the part has worked for the given time. */
  boolean isOverFor(Duration duration) {
    return !ongoing && isUnchangedFor(duration);
  }
}
