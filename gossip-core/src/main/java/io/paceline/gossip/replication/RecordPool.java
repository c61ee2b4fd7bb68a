package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.footprint.SharedParts;

/**
 * Shrinks the records of all replicas. Their instances share equal parts, and a body is dropped if
 * it can be encoded again. A body with fields of a later release cannot, so it is kept.
 */
final class RecordPool {
  private final SharedParts parts = new SharedParts();
  private long droppedBodyBytes;

  /** Returns a record with the same content, which the caller must {@link #release} later. */
  CatalogRecord acquire(CatalogRecord record) {
    ServiceInstance instance = record.instance();
    if (instance == null) {
      return record;
    }
    Bytes body = record.body();
    boolean drops = RecordCodec.encode(instance).equals(body);
    droppedBodyBytes += drops ? record.bodyHeapBytes() : 0;
    return new CatalogRecord(
        record.id(), record.version(), drops ? null : body, body.size(), parts.acquire(instance));
  }

  void release(CatalogRecord record) {
    ServiceInstance instance = record.instance();
    if (instance != null) {
      droppedBodyBytes -= record.encoded() == null ? record.bodyHeapBytes() : 0;
      parts.release(instance);
    }
  }

  /** Returns how much less the records take than the sum of {@link CatalogRecord#heapBytes}. */
  long savedBytes() {
    return droppedBodyBytes + parts.savedBytes();
  }
}
