package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.footprint.HeapSize;
import io.paceline.common.internal.hash.StableHash;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The latest record for a service in an owner's log.
 *
 * @param id the service ID, which is the record's key in the log
 * @param version the owner's change counter when the record was written
 * @param encoded the {@link #body}, or null if it can be reproduced by encoding the instance
 * @param bodyBytes the body size
 * @param instance the decoded body. Null if the record is a tombstone, {@link #decoded} has not
 *     been called, or this catalog version cannot decode the body. Undecodable bodies are stored
 *     and forwarded, but hidden from readers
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
   * Returns a copy with the body decoded. Decoding is deferred until a record is merged, because a
   * member receives each broadcast about nine times.
   */
  CatalogRecord decoded(String owner) {
    try {
      return isTombstone() || instance != null
          ? this
          : new CatalogRecord(id, version, body(), RecordCodec.decode(owner, id, body()));
    } catch (WireFormatException _) {
      return this;
    }
  }

  /** Returns the body exactly as the owner encoded it. A tombstone's body is empty. */
  Bytes body() {
    return encoded != null ? encoded : RecordCodec.encode(Objects.requireNonNull(instance));
  }

  boolean isTombstone() {
    return bodyBytes == 0;
  }

  /** Returns this record's contribution to {@link LogReplica#checksum}. */
  long hash() {
    return StableHash.with(
        StableHash.with(StableHash.of(id), version), StableHash.of(body().toByteArray()));
  }

  /** Returns the approximate encoded size, in bytes. */
  int bytes() {
    return id.length() + bodyBytes + 16;
  }

  /** Returns the heap space needed to retain the encoded body. */
  long bodyHeapBytes() {
    return HeapSize.of(Bytes.EMPTY) + bodyBytes;
  }

  /**
   * Returns the heap space that this record uses in the log and the visible catalog, not counting
   * savings from {@link RecordPool}.
   */
  long heapBytes() {
    long bytes = PLACES_BYTES + bodyHeapBytes();
    return bytes + (instance == null ? HeapSize.of(id) : HeapSize.of(instance));
  }
}
