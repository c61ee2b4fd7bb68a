package io.paceline.gossip.internal.serf;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers intents for members that are not known yet, since an intent can arrive before the
 * member's alive message. Only the latest intent per name is kept, and only for a few minutes. The
 * number of names is bounded. Not thread-safe.
 */
final class RecentIntents {
  /** The latest intent for a name. */
  record Recent(boolean leave, long lTime, long receivedNanos) {}

  private final int maxNames;
  private final Map<String, Recent> byName = new LinkedHashMap<>();

  RecentIntents(int maxNames) {
    this.maxNames = maxNames;
  }

  /**
   * Stores an intent if it is newer than the existing one, and returns whether it was stored. A
   * join counts as newer than a leave with the same Lamport time. A process always leaves after it
   * joins, so such a join must have been sent after a restart.
   */
  boolean offer(long nowNanos, String name, boolean leave, long lTime) {
    Recent known = byName.remove(name);
    if (known != null && !isNewer(leave, lTime, known)) {
      byName.put(name, known);
      return false;
    }
    // Reinsert the entry at the end of the map, so that it is evicted last.
    byName.put(name, new Recent(leave, lTime, nowNanos));
    if (byName.size() > maxNames) {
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
