package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.footprint.InstanceInterner;

/**
 * Reduces the memory used by replicated records. Values that instances have in common are
 * deduplicated, and the encoded body is dropped if it can be recreated. A body with fields from a
 * newer release cannot be recreated, so it is kept.
 */
final class RecordPool {
  private final InstanceInterner interner = new InstanceInterner();
  private long droppedBodyBytes;

  /**
   * Returns a deduplicated equivalent of the record. The caller must {@link #release} it when done.
   */
  CatalogRecord acquire(CatalogRecord record) {
    ServiceInstance instance = record.instance();
    if (instance == null) {
      return record;
    }
    Bytes body = record.body();
    boolean drops = RecordCodec.encode(instance).equals(body);
    droppedBodyBytes += drops ? record.bodyHeapBytes() : 0;
    return new CatalogRecord(
        record.id(),
        record.version(),
        drops ? null : body,
        body.size(),
        interner.acquire(instance));
  }

  void release(CatalogRecord record) {
    ServiceInstance instance = record.instance();
    if (instance != null) {
      droppedBodyBytes -= record.encoded() == null ? record.bodyHeapBytes() : 0;
      interner.release(instance);
    }
  }

  /** Returns the bytes saved compared with the sum of {@link CatalogRecord#heapBytes}. */
  long savedBytes() {
    return droppedBodyBytes + interner.savedBytes();
  }
}
