package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.wire.WireFormatException;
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
  static CatalogRecord tombstone(String id, long version) {
    return new CatalogRecord(id, version, Bytes.EMPTY, null);
  }

  /** Only a record that is merged is decoded: a member receives each broadcast about nine times. */
  CatalogRecord decoded(String owner) {
    try {
      return isTombstone()
          ? this
          : new CatalogRecord(id, version, body, RecordCodec.decode(owner, id, body));
    } catch (WireFormatException e) {
      return this;
    }
  }

  boolean isTombstone() {
    return body.isEmpty();
  }

  /** What it counts against the limits: about what it takes on the wire. */
  int bytes() {
    return id.length() + body.size() + 16;
  }
}
