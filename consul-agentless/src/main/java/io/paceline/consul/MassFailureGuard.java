package io.paceline.consul;

import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Suspends reaping when many members fail at once (Eureka: self-preservation). It is then more
 * likely that this member is partitioned than that its peers are dead. Not thread-safe.
 */
final class MassFailureGuard {
  private static final long WINDOW_NANOS = Duration.ofSeconds(60).toNanos();
  private static final int DEATHS_MIN = 2;
  private static final int DEATHS_PERCENT = 30;
  private static final int REMEMBERED_MAX = 10_000;

  private final ArrayDeque<Long> deaths = new ArrayDeque<>();

  void onDeath(long nowNanos) {
    deaths.addLast(nowNanos);
    if (deaths.size() > REMEMBERED_MAX) {
      deaths.removeFirst();
    }
  }

  /**
   * Whether reaping is suspended.
   *
   * @param alive the number of alive members; failures older than a minute do not count
   */
  boolean isTripped(long nowNanos, int alive) {
    while (!deaths.isEmpty() && nowNanos - deaths.getFirst() > WINDOW_NANOS) {
      deaths.removeFirst();
    }
    int known = alive + deaths.size();
    int tolerated = Math.max(DEATHS_MIN, known * DEATHS_PERCENT / 100);
    return deaths.size() > tolerated || alive * 2 < known;
  }
}
