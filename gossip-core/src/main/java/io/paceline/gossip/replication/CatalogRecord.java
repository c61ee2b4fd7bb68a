package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.hash.StableHash;
import io.paceline.gossip.wire.WireFormatException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The latest record of one service in an owner's log.
 *
 * @param id the service's id, the key within the owner's log
 * @param version the owner's change counter at the time of writing
 * @param encoded the {@link #body}; absent if encoding the instance gives the same bytes
 * @param bodyBytes the size of the body
 * @param instance the decoded body. It is null if the record is a tombstone, if {@link #decoded}
 *     has not been called, or if this version of the catalog does not understand the body. Such a
 *     body is stored and forwarded, but not shown
 */
record CatalogRecord(
    String id,
    long version,
    @Nullable Bytes encoded,
    int bodyBytes,
    @Nullable ServiceInstance instance) {
  private static final int PLACES_BYTES = 150;

  CatalogRecord(String id, long version, Bytes body, @Nullable ServiceInstance instance) {
    this(id, version, body, body.size(), instance);
  }

  static CatalogRecord tombstone(String id, long version) {
    return new CatalogRecord(id, version, Bytes.EMPTY, null);
  }

  /**
   * Returns a copy with the decoded body. Only merged records are decoded, because a member
   * receives each broadcast about nine times.
   */
  CatalogRecord decoded(String owner) {
    try {
      return isTombstone() || instance != null
          ? this
          : new CatalogRecord(id, version, body(), RecordCodec.decode(owner, id, body()));
    } catch (WireFormatException e) {
      return this;
    }
  }

  /** Returns the record as its owner encoded it, byte for byte. It is empty for a tombstone. */
  Bytes body() {
    return encoded != null ? encoded : RecordCodec.encode(Objects.requireNonNull(instance));
  }

  boolean isTombstone() {
    return bodyBytes == 0;
  }

  /** Returns this record's contribution to {@link OwnerLog#checksum}. */
  long hash() {
    return StableHash.with(
        StableHash.with(StableHash.of(id), version), StableHash.of(body().toByteArray()));
  }

  /** Returns the approximate encoded size, in bytes. */
  int bytes() {
    return id.length() + bodyBytes + 16;
  }

  /** Returns the heap size of the body, if it is kept. */
  long bodyHeapBytes() {
    return HeapSize.of(Bytes.EMPTY) + bodyBytes;
  }

  /**
   * Returns the record's heap size in the log and in the visible catalog, before {@link RecordPool}
   * shrinks it.
   */
  long heapBytes() {
    long bytes = PLACES_BYTES + bodyHeapBytes();
    return bytes + (instance == null ? HeapSize.of(id) : HeapSize.of(instance));
  }
}
