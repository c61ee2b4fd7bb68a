package io.paceline.gossip.serf;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers intents about members that are not known yet, because an intent may overtake its member's
 * alive message. It keeps the latest intent for a few minutes, for a limited number of names. Not
 * thread-safe.
 */
final class RecentIntents {
  /** The latest intent for a name. */
  record Recent(boolean leave, long lTime, long receivedNanos) {}

  private final int namesMax;
  private final Map<String, Recent> byName = new LinkedHashMap<>();

  RecentIntents(int namesMax) {
    this.namesMax = namesMax;
  }

  /**
   * Stores an intent if it is newer than the stored one, and returns whether it was stored. A join
   * with the same time as a leave comes from a later run, because within one run the leave follows
   * the join.
   */
  boolean offer(long nowNanos, String name, boolean leave, long lTime) {
    Recent known = byName.remove(name);
    if (known != null && !isNewer(leave, lTime, known)) {
      byName.put(name, known);
      return false;
    }
    // Moves it to the end, as the newest entry.
    byName.put(name, new Recent(leave, lTime, nowNanos));
    if (byName.size() > namesMax) {
      byName.remove(byName.keySet().iterator().next());
    }
    return true;
  }

  private static boolean isNewer(boolean leave, long lTime, Recent known) {
    return lTime > known.lTime || (lTime == known.lTime && known.leave && !leave);
  }

  /** Removes and returns the intent for a name. */
  @Nullable Recent take(String name) {
    return byName.remove(name);
  }

  /** Drops intents received before the given time. */
  void expire(long beforeNanos) {
    byName.values().removeIf(recent -> recent.receivedNanos - beforeNanos < 0);
  }

  int size() {
    return byName.size();
  }
}
