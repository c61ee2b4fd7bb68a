package io.paceline.dns;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of the records of host names that services are registered at. Entries expire with
 * their TTL. Owned by one event loop.
 */
final class HostCache {
  private static final int ENTRIES_MAX = 4_096;

  private final Map<HostQuery, HostRecords> entries =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<HostQuery, HostRecords> eldest) {
          return size() > ENTRIES_MAX;
        }
      };

  /** Null if the entry is missing or has expired. */
  @Nullable HostRecords find(HostQuery query, long nowEpochMillis) {
    HostRecords known = entries.get(query);
    return known == null || nowEpochMillis >= known.validUntilEpochMillis() ? null : known;
  }

  /** Replaces the entry. If no resolver responded, the previous records are served stale. */
  void put(HostQuery query, HostRecords found, long nowEpochMillis) {
    HostRecords known = entries.get(query);
    if (found.isFailure() && known != null && !known.isFailure()) {
      entries.put(query, known.stale(nowEpochMillis));
    } else {
      entries.put(query, found);
    }
  }
}
