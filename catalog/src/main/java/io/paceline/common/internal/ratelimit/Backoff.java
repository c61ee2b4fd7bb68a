package io.paceline.common.internal.ratelimit;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff, in which the retry delay doubles after each failure, up to a maximum.
 * Engines can use this class because it never reads the clock and the caller supplies the random
 * generator. Not thread-safe.
 */
public final class Backoff {
  private final long firstNanos;
  private final long longestNanos;
  private final LongUnaryOperator jitter;
  private long delayNanos;

  private Backoff(Duration first, Duration longest, LongUnaryOperator jitter) {
    this.longestNanos = longest.toNanos();
    this.firstNanos = Math.min(first.toNanos(), longestNanos);
    this.jitter = jitter;
    this.delayNanos = firstNanos;
  }

  /** Returns a backoff whose delays are exactly {@code first}, twice that, and so on. */
  public static Backoff withoutJitter(Duration first, Duration longest) {
    return new Backoff(first, longest, LongUnaryOperator.identity());
  }

  /**
   * Returns a backoff that waits for a random fraction of each delay, to keep callers from retrying
   * in lockstep.
   */
  public static Backoff withFullJitter(Duration first, Duration longest, RandomGenerator random) {
    return new Backoff(first, longest, delay -> random.nextLong(delay + 1));
  }

  /** Returns the nanoseconds to wait before the next attempt, and doubles the delay. */
  public long nextNanos() {
    long nanos = jitter.applyAsLong(delayNanos);
    delayNanos = Math.min(2 * delayNanos, longestNanos);
    return nanos;
  }

  /** Returns whether the delay has stopped growing. */
  public boolean hasReachedMax() {
    return delayNanos == longestNanos;
  }

  /** Resets the delay to its initial value. */
  public void reset() {
    delayNanos = firstNanos;
  }
}
