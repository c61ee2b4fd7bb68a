package io.paceline.dns.internal.resolve;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Caches DNS records for host names that are used as service addresses. Entries expire according to
 * their TTL, but are kept until evicted so that they can be served stale if no resolver responds.
 * Confined to one event loop.
 */
public final class HostCache {
  static final int MAX_ENTRIES = 4_096;

  /**
   * A strict LRU map, so that new lookup results are still here when the waiting query resumes.
   * Caffeine is unsuitable because, once full, it rejects new entries in favor of previously
   * popular ones. When measured, it kept only 41 of 100 new host names.
   */
  private final Map<HostQuery, HostRecords> entries =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<HostQuery, HostRecords> eldest) {
          return size() > MAX_ENTRIES;
        }
      };

  /** The lookups in progress that have taken too long for an optional record. */
  private final Set<HostQuery> overdue = new HashSet<>();

  /** Returns the cached records, or null if the entry is missing or has expired. */
  @Nullable HostRecords find(HostQuery query, long nowEpochMillis) {
    HostRecords known = entries.get(query);
    return known == null || nowEpochMillis >= known.validUntilEpochMillis() ? null : known;
  }

  /** Replaces the entry. If no resolver responded, the previous records are served stale. */
  void put(HostQuery query, HostRecords found, long nowEpochMillis) {
    overdue.remove(query);
    HostRecords known = entries.get(query);
    if (found.isFailure() && known != null && !known.isFailure()) {
      entries.put(query, known.stale(nowEpochMillis));
    } else {
      entries.put(query, found);
    }
  }

  /** Stops {@link Lookups#findOptional} from waiting for a lookup, until its result is put. */
  void markOverdue(HostQuery query) {
    overdue.add(query);
  }

  /**
   * Looks up external host names in the cache on behalf of a single query, keeping track of the
   * misses.
   */
  public static final class Lookups {
    private final HostCache cache;
    private final boolean overLoopback;
    private final long nowEpochMillis;
    private final Set<HostQuery> missing = new LinkedHashSet<>();
    private boolean areOptional;

    public Lookups(HostCache cache, boolean overLoopback, long nowEpochMillis) {
      this.cache = cache;
      this.overLoopback = overLoopback;
      this.nowEpochMillis = nowEpochMillis;
    }

    /** Returns the records, or null if a resolver must be queried first. */
    public @Nullable HostRecords find(Name name, int type) {
      var query = new HostQuery(name, type, overLoopback);
      HostRecords found = cache.find(query, nowEpochMillis);
      if (found == null) {
        missing.add(query);
      }
      return found;
    }

    /**
     * Like {@link #find}, for the additional section. If the resolver is slow, this returns the
     * expired records, if any, and the query does not wait.
     */
    public @Nullable HostRecords findOptional(Name name, int type) {
      areOptional = true;
      var query = new HostQuery(name, type, overLoopback);
      return cache.overdue.contains(query) ? cache.entries.get(query) : find(name, type);
    }

    /** Returns whether the response is complete without the {@link #missing} records. */
    public boolean areOptional() {
      return areOptional;
    }

    public Set<HostQuery> missing() {
      return missing;
    }
  }
}
