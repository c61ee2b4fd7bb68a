package io.paceline.consul.client;

import java.util.concurrent.TimeUnit;

/**
 * Excludes a failed server for 5 s. The time doubles with each failed trial request, up to a
 * minute. Not thread-safe.
 */
final class CircuitBreaker {
  private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(60);

  private int failures;
  private long openUntil;

  /** Whether the server may be asked. */
  boolean allows(long nowNanos) {
    return failures == 0 || nowNanos - openUntil >= 0;
  }

  /** How long it stays open; not positive if it does not. */
  long remaining(long nowNanos) {
    return failures == 0 ? 0 : openUntil - nowNanos;
  }

  void onSuccess() {
    failures = 0;
  }

  void onFailure(long nowNanos) {
    if (!allows(nowNanos)) {
      return; // ignore requests that were in progress when it opened
    }
    openUntil = nowNanos + Backoff.doubled(FIRST_NANOS, LONGEST_NANOS, failures++);
  }
}
