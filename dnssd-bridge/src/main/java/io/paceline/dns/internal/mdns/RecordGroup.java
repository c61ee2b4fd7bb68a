package io.paceline.dns.internal.mdns;

import java.util.List;

/**
 * The smallest unit of a response: one shared record or a whole unique RRset. Sending only part of
 * a unique RRset would flush the rest from caches (RFC 6762 section 10.2).
 */
record RecordGroup(List<LinkRecord> records) {
  RecordGroup(LinkRecord only) {
    this(List.of(only));
  }

  /** Returns the first record, which represents the group's name, type and TTL. */
  LinkRecord first() {
    return records.getFirst();
  }
}
