package io.paceline.consul.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with full jitter: after the n-th failure in a row, a random delay from 0 to
 * {@code min(longest, first · 2ⁿ)}. So callers that failed together do not retry together. Not
 * thread-safe.
 */
public final class Backoff {
  private static final int DOUBLINGS_MAX = 30;

  private final long firstNanos;
  private final long longestNanos;
  private final RandomGenerator random;
  private int failures;

  public Backoff(Duration first, Duration longest, RandomGenerator random) {
    this.firstNanos = first.toNanos();
    this.longestNanos = longest.toNanos();
    this.random = random;
  }

  /** How long to wait after one more failure. */
  public long nextNanos() {
    return random.nextLong(doubled(firstNanos, longestNanos, failures++) + 1);
  }

  /** The delay without jitter: {@code min(longest, first · 2ⁿ)}. */
  public static long doubled(long firstNanos, long longestNanos, int n) {
    return n < DOUBLINGS_MAX && firstNanos < longestNanos >> n ? firstNanos << n : longestNanos;
  }

  public void reset() {
    failures = 0;
  }
}
