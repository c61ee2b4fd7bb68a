package io.paceline.dns.internal.query;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.wire.DnsQuery;
import io.paceline.dns.internal.wire.IndexedResponse;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Caches the records of responses by name and type, until the underlying catalog data changes. It
 * holds records rather than bytes, because each response has its own order and subset. Only names
 * that exist in the catalog are cached, so clients cannot fill it with made-up names. Thread-safe.
 */
public final class ResponseCache {
  /**
   * Entries expire because their service may be gone, and because the catalog does not see hits and
   * would consider a service unused.
   */
  public static final Duration MAX_AGE = Duration.ofMinutes(1);

  /** Only a client on loopback gets the loopback addresses of host names. */
  private record Key(Name name, int type, boolean overLoopback) {
    Key(DnsQuery query) {
      this(query.name(), query.type(), query.client().isLoopbackAddress());
    }
  }

  private record Entry(IndexedResponse found, CacheDependency dependency) {}

  private final HeapAccount heap;
  private final Cache<Key, Entry> entries;

  ResponseCache(HeapAccount heap, Ticker ticker) {
    this.heap = heap;
    this.entries =
        Caffeine.newBuilder()
            .executor(Runnable::run) // no other thread may outlive the server (decision 18)
            .ticker(ticker)
            .expireAfterWrite(MAX_AGE)
            .maximumWeight(heap.limit())
            .weigher((Key _, Entry entry) -> entry.found.heapBytes())
            .build();
  }

  /** Creates a cache that is limited to its heap share or 64 MiB, whichever is smaller. */
  public static ResponseCache of(HeapBudget heap) {
    return new ResponseCache(
        heap.open(HeapShare.DNS_CACHE, HeapShare.DNS_CACHE.bytesUpTo(64L << 20)),
        Ticker.systemTicker());
  }

  /** Frees the expired entries, which otherwise stay until the cache is used again. */
  public void removeExpired() {
    entries.cleanUp();
    heap.resize(bytes());
  }

  /** Returns the cache's memory to the budget. Call this after the last query. */
  public void close() {
    heap.resize(0);
  }

  /** Returns the cached records for a query, or null if there are none or they are outdated. */
  @Nullable IndexedResponse find(DnsQuery query, CatalogSnapshot catalog, long nowEpochMillis) {
    Entry entry = entries.getIfPresent(new Key(query));
    return entry != null
            && nowEpochMillis < entry.dependency.validUntilEpochMillis()
            && hasLowerCaseDomain(query, entry.found.response())
            && entry.dependency.isIn(catalog)
        ? entry.found
        : null;
  }

  void store(DnsQuery query, IndexedResponse found) {
    CacheDependency dependency = found.response().dependency();
    if (dependency != null && hasLowerCaseDomain(query, found.response())) {
      entries.put(new Key(query), new Entry(found, dependency));
      heap.resize(bytes());
    }
  }

  /** Targets repeat the domain as the query spelled it, so only one spelling is cached. */
  private static boolean hasLowerCaseDomain(DnsQuery query, DnsResponse response) {
    byte[] name = query.name().toWire();
    int from = name.length - response.originBytes();
    return Arrays.equals(
        name, from, name.length, query.name().toWireCanonical(), from, name.length);
  }

  long bytes() {
    return entries.policy().eviction().orElseThrow().weightedSize().orElseThrow();
  }
}
