package io.paceline.dns.query;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.common.memory.HeapAccount;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.memory.HeapShare;
import io.paceline.dns.records.CacheDependency;
import io.paceline.dns.records.DnsResponse;
import io.paceline.dns.wire.DnsQuery;
import io.paceline.dns.wire.ResponseBlocks;
import io.paceline.dns.wire.ResponseTemplate;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache of encoded responses by name and type. An entry is valid while its catalog data is
 * unchanged. Only names in the catalog are cached, so clients cannot fill it with invented ones.
 * Its memory is bounded. Thread-safe: entries are immutable and reads take no lock.
 *
 * <p>The table is 8-way set-associative, so it needs no rehashing or chaining. A full set evicts
 * one of its entries. At the memory limit, entries are evicted by the CLOCK (second chance)
 * algorithm.
 */
public final class ResponseCache {
  /** Only a query that misses the cache tells the catalog that its service is still in use. */
  private static final long AGE_MILLIS_MAX = 60_000;

  private static final int WAYS = 8;
  private static final int SLOTS = 1 << 16;

  /** Extends the template instead of referring to it, which saves a CPU cache miss. */
  private static final class Entry extends ResponseTemplate {
    final int hash;
    final int type;

    /** Length of the name, in lower case, that precedes the arrangements. */
    final int nameBytes;

    /** From here on the question must be in lower case: targets repeat the case of the domain. */
    final int originAt;

    final CacheDependency dependency;
    final long validUntilEpochMillis;
    final int sizeBytes;

    /** Of the last snapshot that the dependency was found in. A race costs a look-up. */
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

    /** A snapshot that is not the last one seen mostly differs in other services. */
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

  /** Guarded by this, as are all writes to the slots. */
  private long bytes;

  private int hand;

  ResponseCache(HeapAccount heap) {
    this.heap = heap;
  }

  /** Its share of the heap, and not more than 64 MiB. */
  public static ResponseCache of(HeapBudget heap) {
    return new ResponseCache(heap.open(HeapShare.DNS_CACHE, 64L << 20));
  }

  /** Gives its memory back to the budget, after the last query. */
  public void close() {
    heap.resize(0);
  }

  /** The cached response to a question of class IN, if still valid. Allocates nothing. */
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
      entry.used = true; // written once a round only: other cores read this line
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
    // A large entry evicts many small ones, but it also costs as much to compute as all of them.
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

  /** The slot of the same question, else the first free slot, else the first slot. */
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

  /** The slots of a set are adjacent. The hash also selects the first one to try. */
  private static int slot(int hash, int way) {
    return ((hash * WAYS) & (SLOTS - 1)) | (((hash >>> 29) + way) % WAYS);
  }

  private static int hash(DnsQuery query) {
    int hash = (query.nameHash ^ query.type) * 0x9e3779b9;
    return hash ^ hash >>> 15;
  }
}
