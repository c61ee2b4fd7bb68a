package io.paceline.dns.resolve;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Caches the records of host names that are used as service addresses. Entries expire with their
 * TTL, but are kept until they are evicted, in case no resolver responds. Owned by one event loop.
 */
public final class HostCache {
  static final int ENTRIES_MAX = 4_096;

  /**
   * A strict LRU map, because a waiting query must find its lookup results here. A full Caffeine
   * cache rejects new entries in favor of formerly popular ones: it kept 41 of 100 new host names.
   */
  private final Map<HostQuery, HostRecords> entries =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<HostQuery, HostRecords> eldest) {
          return size() > ENTRIES_MAX;
        }
      };

  /** Returns the cached records, or null if the entry is missing or has expired. */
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

  /**
   * Searches the cache for the external host names that one query needs, and records the misses.
   * Used by one query.
   */
  public static final class Lookups {
    private final HostCache cache;
    private final long nowEpochMillis;
    private final Set<HostQuery> missing = new LinkedHashSet<>();

    public Lookups(HostCache cache, long nowEpochMillis) {
      this.cache = cache;
      this.nowEpochMillis = nowEpochMillis;
    }

    /** Returns the records, or null if a resolver must be queried first. */
    public @Nullable HostRecords find(Name name, int type) {
      var query = new HostQuery(name, type);
      HostRecords found = cache.find(query, nowEpochMillis);
      if (found == null) {
        missing.add(query);
      }
      return found;
    }

    public Set<HostQuery> missing() {
      return missing;
    }
  }
}
