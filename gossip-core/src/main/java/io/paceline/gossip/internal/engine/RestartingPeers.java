package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.replication.CatalogTags;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks peers that have announced a restart, so that they are not probed during their grace period
 * (rule S4). The announcement is a member tag, so the restarted process's first alive message
 * clears it. Confined to the engine's thread.
 */
public final class RestartingPeers {
  /** Limits how long a forged or mistaken tag can hide a crash. */
  public static final Duration MAX_GRACE_PERIOD = Duration.ofMinutes(1);

  private final Map<String, Long> deadlinesNanos = new HashMap<>();

  RestartingPeers() {}

  /**
   * Checks an alive or suspect peer's tags for a restart announcement. Repeating the announcement
   * does not extend the grace period.
   */
  void onUp(long nowNanos, String peer, Map<String, String> tags) {
    String seconds = tags.get(CatalogTags.RESTART);
    if (seconds != null && seconds.matches("[0-9]{1,9}")) {
      long graceNanos = Duration.ofSeconds(Long.parseLong(seconds)).toNanos();
      deadlinesNanos.putIfAbsent(peer, nowNanos + Math.min(graceNanos, MAX_GRACE_PERIOD.toNanos()));
    } else {
      deadlinesNanos.remove(peer);
    }
  }

  void onDown(String peer) {
    deadlinesNanos.remove(peer);
  }

  boolean contains(long nowNanos, String peer) {
    Long deadlineNanos = deadlinesNanos.get(peer);
    return deadlineNanos != null && nowNanos - deadlineNanos < 0;
  }
}
