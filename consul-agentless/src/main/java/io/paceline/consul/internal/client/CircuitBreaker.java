package io.paceline.consul.internal.client;

import io.paceline.common.internal.ratelimit.Backoff;
import java.time.Duration;

/**
 * Excludes a failed server for 5 s. The time doubles with each failed trial request, up to a
 * minute. Not thread-safe.
 */
final class CircuitBreaker {
  private final Backoff backoff =
      Backoff.withoutJitter(Duration.ofSeconds(5), Duration.ofMinutes(1));
  private boolean failed;
  private long openUntil;

  /** Returns whether requests may be sent to the server. */
  boolean allows(long nowNanos) {
    return !failed || nowNanos - openUntil >= 0;
  }

  /** Returns how much longer the breaker stays open, or a non-positive value if it is closed. */
  long remaining(long nowNanos) {
    return failed ? openUntil - nowNanos : 0;
  }

  void onSuccess() {
    failed = false;
    backoff.reset();
  }

  void onFailure(long nowNanos) {
    if (!allows(nowNanos)) {
      // Already open. Ignore failures of requests that were in flight when the breaker tripped.
      return;
    }
    failed = true;
    openUntil = nowNanos + backoff.nextNanos();
  }
}
