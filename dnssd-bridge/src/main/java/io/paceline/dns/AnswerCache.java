package io.paceline.dns;

import io.paceline.service.CatalogSnapshot;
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
final class AnswerCache {
  private static final int WAYS = 8;
  private static final int PLACES = 1 << 16;

  /** Extends the template instead of referring to it, which saves a CPU cache miss. */
  private static final class Entry extends AnswerTemplate {
    final int hash;
    final int type;

    /** Length of the name, in lower case, that stands before the arrangements. */
    final int nameBytes;

    /** From here on the question must be in lower case: targets repeat the case of the domain. */
    final int originAt;

    final CacheDependency dependency;
    final long validUntilEpochMillis;
    final int sizeBytes;

    /**
     * The last snapshot that the dependency was found in. Compared only, so a race costs a look-up.
     */
    @Nullable CatalogSnapshot seen;

    boolean used = true;

    Entry(
        DnsQuery query,
        Answer answer,
        AnswerBlocks blocks,
        CacheDependency dependency,
        CatalogSnapshot seen) {
      super(answer, blocks, query.lowerCaseName());
      this.hash = hash(query);
      this.type = query.type;
      this.nameBytes = query.nameBytes;
      this.originAt = query.nameBytes - answer.originBytes();
      this.dependency = dependency;
      this.validUntilEpochMillis = dependency.validUntilEpochMillis();
      this.sizeBytes = 100 + memoryBytes();
      this.seen = seen;
    }

    boolean answers(DnsQuery query, int wantedHash) {
      return hash == wantedHash
          && type == query.type
          && nameBytes == query.nameBytes
          && query.lastUpperAt < originAt
          && query.isNamed(arrangements);
    }

    boolean answersTheSameAs(Entry other) {
      return hash == other.hash
          && type == other.type
          && Arrays.equals(arrangements, 0, nameBytes, other.arrangements, 0, other.nameBytes);
    }

    /** A snapshot that is not the last one seen mostly differs in other services. */
    boolean isValid(CatalogSnapshot catalog, long nowEpochMillis) {
      if (nowEpochMillis >= validUntilEpochMillis) {
        return false;
      }
      if (seen == catalog) {
        return true;
      }
      if (!dependency.isIn(catalog)) {
        return false;
      }
      seen = catalog;
      return true;
    }
  }

  private final AtomicReferenceArray<@Nullable Entry> places = new AtomicReferenceArray<>(PLACES);
  private final long bytesMax;

  /** Guarded by this, as are all writes to the places. */
  private long bytes;

  private int hand;

  AnswerCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** An eighth of the heap, and not more than 64 MiB. */
  static AnswerCache ofHeap() {
    return new AnswerCache(Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8));
  }

  /** The cached response to a question of class IN, if still valid. Allocates nothing. */
  @Nullable AnswerTemplate find(DnsQuery query, CatalogSnapshot catalog, long nowEpochMillis) {
    int hash = hash(query);
    for (int way = 0; way < WAYS; way++) {
      Entry entry = places.getAcquire(place(hash, way));
      if (entry != null && entry.answers(query, hash)) {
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
  AnswerTemplate keep(DnsQuery query, Answer answer, AnswerBlocks blocks, CatalogSnapshot catalog) {
    CacheDependency dependency = answer.dependency();
    if (dependency == null || query.lastUpperAt >= query.nameBytes - answer.originBytes()) {
      return new AnswerTemplate(answer, blocks);
    }
    Entry entry = new Entry(query, answer, blocks, dependency, catalog);
    if (entry.sizeBytes <= bytesMax / 16) {
      put(entry);
    }
    return entry;
  }

  private synchronized void put(Entry entry) {
    set(placeOf(entry), entry);
    for (int turns = 0; bytes > bytesMax && turns < 2 * PLACES; turns++) {
      hand = (hand + 1) % PLACES;
      Entry other = places.get(hand);
      if (other != null && other != entry) {
        if (!other.used) {
          set(hand, null);
        }
        other.used = false;
      }
    }
  }

  private void set(int place, @Nullable Entry entry) {
    Entry old = places.get(place);
    bytes += (entry == null ? 0 : entry.sizeBytes) - (old == null ? 0 : old.sizeBytes);
    places.setRelease(place, entry);
  }

  /** The slot of the same question, else the first free slot, else the first slot. */
  private int placeOf(Entry entry) {
    int free = place(entry.hash, 0);
    for (int way = WAYS - 1; way >= 0; way--) {
      int place = place(entry.hash, way);
      Entry other = places.get(place);
      if (other == null) {
        free = place;
      } else if (other.answersTheSameAs(entry)) {
        return place;
      }
    }
    return free;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** The slots of a set are adjacent. The hash also selects the first one to try. */
  private static int place(int hash, int way) {
    return ((hash * WAYS) & (PLACES - 1)) | (((hash >>> 29) + way) % WAYS);
  }

  private static int hash(DnsQuery query) {
    int hash = (query.nameHash ^ query.type) * 0x9e3779b9;
    return hash ^ hash >>> 15;
  }
}
