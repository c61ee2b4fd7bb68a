package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceInstance;

/**
 * Ramps up an instance's weight after its start, linearly and in steps. A JVM that receives its
 * full share immediately compiles under load and responds slowly.
 *
 * <p>The start time comes from the owner's wall clock, the current time from the reader's. Clock
 * skew below the warm-up time shortens or lengthens the ramp by that much. A start further in the
 * future indicates a wrong clock, and the instance counts as warm.
 */
final class WarmUp {
  /** Coarse, since each step makes a new selection. */
  static final int STEPS = 20;

  private WarmUp() {}

  /** The share of its weight that an instance has, above 0 and up to 1. */
  static double factor(ServiceInstance instance, long nowEpochMillis) {
    return steps(instance, nowEpochMillis) / (double) STEPS;
  }

  /** When {@link #factor} changes next; {@link Long#MAX_VALUE} if it does not. */
  static long nextChangeEpochMillis(ServiceInstance instance, long nowEpochMillis) {
    int steps = steps(instance, nowEpochMillis);
    if (steps == STEPS) {
      return Long.MAX_VALUE;
    }
    double stepMillis = instance.warmUp().toMillis() / (double) STEPS;
    long next =
        instance.startedAt().orElseThrow().toEpochMilli() + (long) Math.ceil(steps * stepMillis);
    return Math.max(next, nowEpochMillis + 1);
  }

  private static int steps(ServiceInstance instance, long nowEpochMillis) {
    if (instance.startedAt().isEmpty()) {
      return STEPS;
    }
    long warmUp = millis(instance);
    long elapsed = nowEpochMillis - instance.startedAt().orElseThrow().toEpochMilli();
    if (warmUp == 0 || elapsed >= warmUp || elapsed <= -warmUp) {
      return STEPS;
    }
    return Math.max(0, (int) (elapsed * STEPS / warmUp)) + 1;
  }

  /** Capped at one year to prevent overflow. */
  private static long millis(ServiceInstance instance) {
    return Math.min(instance.warmUp().toSeconds(), 31_536_000L) * 1_000
        + instance.warmUp().toMillisPart();
  }
}
