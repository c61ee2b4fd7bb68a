package io.paceline.dns.internal.query;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.dns.internal.records.CacheDependency;
import io.paceline.dns.internal.records.DnsResponse;
import io.paceline.dns.internal.wire.DnsQuery;
import io.paceline.dns.internal.wire.ResponseBlocks;
import io.paceline.dns.internal.wire.ResponseTemplate;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Caches encoded responses by name and type. An entry remains valid until the underlying catalog
 * data changes. Only names that exist in the catalog are cached, so clients cannot fill the cache
 * with made-up names. Memory use is bounded. Thread-safe: entries are immutable and reads are
 * lock-free.
 *
 * <p>The table is 8-way set-associative, so it needs no rehashing or chaining. Inserting into a
 * full set evicts one of its entries. At the memory limit, entries are evicted using the CLOCK
 * (second chance) algorithm.
 */
public final class ResponseCache {
  /**
   * The maximum entry age. Entries must expire because the catalog does not see cache hits, and
   * would otherwise consider the service unused.
   */
  private static final long AGE_MILLIS_MAX = 60_000;

  private static final int WAYS = 8;
  private static final int SLOTS = 1 << 16;

  /** A cache entry. It extends the template instead of wrapping it, to save a CPU cache miss. */
  private static final class Entry extends ResponseTemplate {
    final int hash;
    final int type;

    /** The length of the lowercase query name, which is stored ahead of the encoded records. */
    final int nameBytes;

    /**
     * The offset of the domain within the name. The entry only matches queries whose domain is
     * lowercase, because target names in a response must preserve the query's case.
     */
    final int originAt;

    final CacheDependency dependency;
    final long validUntilEpochMillis;
    final int sizeBytes;

    /**
     * The last snapshot version this entry was validated against. Races are benign, causing at most
     * an extra check.
     */
    volatile long seenVersion;

    boolean used = true;

    Entry(
        DnsQuery query,
        DnsResponse response,
        ResponseBlocks blocks,
        CacheDependency dependency,
        CatalogSnapshot seen,
        long nowEpochMillis) {
      super(response, blocks, query.lowerCaseName());
      this.hash = hash(query);
      this.type = query.type;
      this.nameBytes = query.nameBytes;
      this.originAt = query.nameBytes - response.originBytes();
      this.dependency = dependency;
      this.validUntilEpochMillis =
          Math.min(dependency.validUntilEpochMillis(), nowEpochMillis + AGE_MILLIS_MAX);
      this.sizeBytes = 100 + memoryBytes();
      this.seenVersion = seen.version();
    }

    boolean matches(DnsQuery query, int wantedHash) {
      return hash == wantedHash
          && type == query.type
          && nameBytes == query.nameBytes
          && query.lastUpperAt < originAt
          && query.isNamed(arrangements);
    }

    boolean hasSameKey(Entry other) {
      return hash == other.hash
          && type == other.type
          && Arrays.equals(arrangements, 0, nameBytes, other.arrangements, 0, other.nameBytes);
    }

    /**
     * Returns whether this entry is still valid. A new snapshot usually does not invalidate it,
     * since most changes affect other services.
     */
    boolean isValid(CatalogSnapshot catalog, long nowEpochMillis) {
      if (nowEpochMillis >= validUntilEpochMillis) {
        return false;
      }
      if (seenVersion == catalog.version()) {
        return true;
      }
      if (!dependency.isIn(catalog)) {
        return false;
      }
      seenVersion = catalog.version();
      return true;
    }
  }

  private final AtomicReferenceArray<@Nullable Entry> slots = new AtomicReferenceArray<>(SLOTS);
  private final HeapAccount heap;

  /**
   * The memory used by the entries. Guarded by this cache's lock, as are all writes to the slots.
   */
  private long bytes;

  private int hand;

  ResponseCache(HeapAccount heap) {
    this.heap = heap;
  }

  /** Creates a cache that is limited to its heap share or 64 MiB, whichever is smaller. */
  public static ResponseCache of(HeapBudget heap) {
    return new ResponseCache(
        heap.open(HeapShare.DNS_CACHE, HeapShare.DNS_CACHE.bytesUpTo(64L << 20)));
  }

  /** Returns the cache's memory to the budget. Call this after the last query. */
  public void close() {
    heap.resize(0);
  }

  /** Returns the cached response to a class IN query, if it is still valid. Does not allocate. */
  @Nullable ResponseTemplate find(DnsQuery query, CatalogSnapshot catalog, long nowEpochMillis) {
    int hash = hash(query);
    for (int way = 0; way < WAYS; way++) {
      Entry entry = slots.getAcquire(slot(hash, way));
      if (entry != null && entry.matches(query, hash)) {
        return valid(entry, catalog, nowEpochMillis) ? entry : null;
      }
    }
    return null;
  }

  private static boolean valid(Entry entry, CatalogSnapshot catalog, long nowEpochMillis) {
    if (!entry.isValid(catalog, nowEpochMillis)) {
      return false;
    }
    if (!entry.used) {
      // Write the flag only if it is clear, to avoid cache line contention.
      entry.used = true;
    }
    return true;
  }

  /** Encodes a response and caches it if it is cacheable. */
  ResponseTemplate store(
      DnsQuery query,
      DnsResponse response,
      ResponseBlocks blocks,
      CatalogSnapshot catalog,
      long nowEpochMillis) {
    CacheDependency dependency = response.dependency();
    if (dependency == null || query.lastUpperAt >= query.nameBytes - response.originBytes()) {
      return new ResponseTemplate(response, blocks);
    }
    Entry entry = new Entry(query, response, blocks, dependency, catalog, nowEpochMillis);
    // Allow entries of up to half the cache size. A large entry evicts many small ones, but is as
    // expensive to compute as all of them combined.
    if (entry.sizeBytes <= heap.limit() / 2) {
      put(entry);
    }
    return entry;
  }

  private synchronized void put(Entry entry) {
    set(slotOf(entry), entry);
    long bytesMax = heap.limit();
    for (int turns = 0; bytes > bytesMax && turns < 2 * SLOTS; turns++) {
      hand = (hand + 1) % SLOTS;
      Entry other = slots.get(hand);
      if (other != null && other != entry) {
        if (!other.used) {
          set(hand, null);
        }
        other.used = false;
      }
    }
    heap.resize(bytes);
  }

  private void set(int slot, @Nullable Entry entry) {
    Entry old = slots.get(slot);
    bytes += (entry == null ? 0 : entry.sizeBytes) - (old == null ? 0 : old.sizeBytes);
    slots.setRelease(slot, entry);
  }

  /**
   * Returns the slot that holds the same query. If there is none, returns the first free slot, or
   * the first slot if the set is full.
   */
  private int slotOf(Entry entry) {
    int free = slot(entry.hash, 0);
    for (int way = WAYS - 1; way >= 0; way--) {
      int slot = slot(entry.hash, way);
      Entry other = slots.get(slot);
      if (other == null) {
        free = slot;
      } else if (other.hasSameKey(entry)) {
        return slot;
      }
    }
    return free;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Returns a slot index. A set's slots are adjacent, and the hash picks which to try first. */
  private static int slot(int hash, int way) {
    return ((hash * WAYS) & (SLOTS - 1)) | (((hash >>> 29) + way) % WAYS);
  }

  private static int hash(DnsQuery query) {
    int hash = (query.nameHash ^ query.type) * 0x9e3779b9;
    return hash ^ hash >>> 15;
  }
}
