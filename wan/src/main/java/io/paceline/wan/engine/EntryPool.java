package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.catalog.footprint.SharedParts;
import io.paceline.common.memory.FairBudget;
import io.paceline.gossip.wire.WireFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the entries received from one datacenter and charges them to that datacenter's memory
 * budget. As in the local catalog, values common to several instances are deduplicated.
 */
final class EntryPool {
  /** The per-entry heap overhead, including the tree node that holds the entry. */
  private static final int ENTRY_HEAP_BYTES = 48;

  private final FairBudget<String> budget;
  private final String datacenter;
  private final SharedParts parts = new SharedParts();
  private long unsharedBytes;
  private long chargedBytes;

  EntryPool(FairBudget<String> budget, String datacenter) {
    this.budget = budget;
    this.datacenter = datacenter;
  }

  /** Returns the decoded entry, which the caller must {@link #release} later. */
  TopicEntry acquire(TopicName topic, String key, Bytes value) throws WireFormatException {
    TopicEntry entry;
    if (topic.isDirectory()) {
      entry = EntryCodec.decodeService(key, value);
    } else {
      ServiceEntry shared = parts.acquire(EntryCodec.decode(topic, key, value));
      Bytes kept = EntryCodec.encode(shared).equals(value) ? null : value;
      entry = new TopicEntry.Instance(key, EntryCodec.hash(key, value), shared, kept);
    }
    unsharedBytes += importedBytes(entry);
    return entry;
  }

  void release(@Nullable TopicEntry entry) {
    unsharedBytes -= importedBytes(entry);
    if (entry instanceof TopicEntry.Instance instance) {
      parts.release(instance.entry());
    }
  }

  /**
   * Charges acquired entries to the budget. If this method returns false, the caller must release
   * the entries that it added.
   */
  boolean settle() {
    long bytes = isEmpty() ? 0 : unsharedBytes - parts.savedBytes();
    boolean fits = budget.take(datacenter, bytes - chargedBytes);
    chargedBytes = fits ? bytes : chargedBytes;
    return fits;
  }

  boolean isEmpty() {
    return unsharedBytes == 0;
  }

  /** Returns an exported entry's heap size, excluding the instance data held by the catalog. */
  static long exportedBytes(@Nullable TopicEntry entry) {
    long bytes = entry == null ? 0 : ENTRY_HEAP_BYTES + HeapSize.of(entry.key());
    if (entry instanceof TopicEntry.Service service) {
      bytes += HeapSize.of(service.name()) + HeapSize.of(service.encoded());
      bytes +=
          // PAIR accounts for the service's entry in the name index.
          HeapSize.ofTags(service.tags()) + HeapSize.PAIR;
    }
    return bytes;
  }

  private static long importedBytes(@Nullable TopicEntry entry) {
    long bytes = exportedBytes(entry);
    if (entry instanceof TopicEntry.Instance one) {
      ServiceInstance instance = one.entry().instance();
      bytes += HeapSize.of(instance) + HeapSize.of(one.entry().node());
      // Account for the copy of the tagged addresses that WanAddresses makes.
      bytes += (long) HeapSize.PAIR * instance.taggedAddresses().size();
      bytes += one.received() == null ? 0 : HeapSize.of(one.received());
    }
    return bytes;
  }
}
