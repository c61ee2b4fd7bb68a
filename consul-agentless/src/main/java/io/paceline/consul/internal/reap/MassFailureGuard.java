package io.paceline.consul.internal.reap;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stops trusting gossip when many members fail at once (Eureka: self-preservation), because the
 * likelier explanation is that the local member is partitioned. Not thread-safe.
 */
final class MassFailureGuard {
  private static final long WINDOW_NANOS = Duration.ofSeconds(60).toNanos();
  private static final int MIN_DEATHS = 2;
  private static final int DEATHS_PERCENT = 30;
  private static final int MAX_REMEMBERED_NODES = 10_000;

  private final Map<String, Long> deaths = new LinkedHashMap<>(); // oldest first

  void onDeath(long nowNanos, String member) {
    deaths.put(member, nowNanos);
    if (deaths.size() > MAX_REMEMBERED_NODES) {
      deaths.remove(deaths.keySet().iterator().next());
    }
  }

  /** Forgets a member that has come back, so that repeated crashes count as one failure. */
  void onReturn(String member) {
    deaths.remove(member);
  }

  /**
   * Returns whether too many members have failed within the last minute.
   *
   * @param alive the number of alive members
   */
  boolean isTripped(long nowNanos, int alive) {
    deaths.values().removeIf(diedAt -> nowNanos - diedAt > WINDOW_NANOS);
    return isMassFailure(deaths.size(), alive);
  }

  static boolean isMassFailure(int failed, int alive) {
    int known = alive + failed;
    int tolerated = Math.max(MIN_DEATHS, known * DEATHS_PERCENT / 100);
    return failed > tolerated || alive * 2 < known;
  }
}
