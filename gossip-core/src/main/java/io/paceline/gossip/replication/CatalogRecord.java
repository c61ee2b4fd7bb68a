package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.hash.StableHash;
import io.paceline.memory.HeapSize;
import org.jspecify.annotations.Nullable;

/**
 * The latest record of one service in an owner's log.
 *
 * @param id the service's id, the key within the owner's log
 * @param version the owner's change counter at the time of writing
 * @param body the record as it was encoded by its owner, passed on byte for byte; empty for a
 *     tombstone
 * @param instance the decoded body; absent for a tombstone, before {@link #decoded}, and for a body
 *     that this version of the catalog does not understand: that one is kept and passed on, but not
 *     shown
 */
record CatalogRecord(String id, long version, Bytes body, @Nullable ServiceInstance instance) {
  private static final int PLACES_BYTES = 150;

  static CatalogRecord tombstone(String id, long version) {
    return new CatalogRecord(id, version, Bytes.EMPTY, null);
  }

  /** Only a record that is merged is decoded: a member receives each broadcast about nine times. */
  CatalogRecord decoded(String owner) {
    try {
      return isTombstone() || instance != null
          ? this
          : new CatalogRecord(id, version, body, RecordCodec.decode(owner, id, body));
    } catch (WireFormatException e) {
      return this;
    }
  }

  boolean isTombstone() {
    return body.isEmpty();
  }

  /** Its share of {@link OwnerLog#checksum}. */
  long hash() {
    return StableHash.with(
        StableHash.with(StableHash.of(id), version), StableHash.of(body.toByteArray()));
  }

  /** About what it takes on the wire. */
  int bytes() {
    return id.length() + body.size() + 16;
  }

  /** What it takes in memory: in the log's two maps and, once decoded, in the visible catalog. */
  long heapBytes() {
    long bytes = PLACES_BYTES + HeapSize.of(body);
    return bytes + (instance == null ? HeapSize.of(id) : HeapSize.of(instance));
  }
}
