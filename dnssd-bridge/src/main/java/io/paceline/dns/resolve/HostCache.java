package io.paceline.dns.resolve;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * The records of host names that services are registered at. Entries expire with their TTL, but
 * stay until they are evicted, in case no resolver responds. Owned by one event loop.
 */
public final class HostCache {
  private static final int ENTRIES_MAX = 4_096;

  /** Null before the first entry: most servers resolve no host name, and never load Caffeine. */
  private @Nullable Cache<HostQuery, HostRecords> entries;

  /** Null if the entry is missing or has expired. */
  @Nullable HostRecords find(HostQuery query, long nowEpochMillis) {
    HostRecords known = entries == null ? null : entries.getIfPresent(query);
    return known == null || nowEpochMillis >= known.validUntilEpochMillis() ? null : known;
  }

  /** Replaces the entry. If no resolver responded, the previous records are served stale. */
  void put(HostQuery query, HostRecords found, long nowEpochMillis) {
    if (entries == null) {
      entries = Caffeine.newBuilder().maximumSize(ENTRIES_MAX).executor(Runnable::run).build();
    }
    HostRecords known = entries.getIfPresent(query);
    if (found.isFailure() && known != null && !known.isFailure()) {
      entries.put(query, known.stale(nowEpochMillis));
    } else {
      entries.put(query, found);
    }
  }

  /**
   * Looks up the external host names that one query needs in the cache, and records the misses.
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

    /** Null if a resolver must be queried first. */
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
