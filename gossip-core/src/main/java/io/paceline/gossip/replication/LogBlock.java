package io.paceline.gossip.replication;

import java.util.List;

/**
 * A part of an owner's log in transit. It contains all records with a version above {@code from}
 * and up to {@code to}; a missing version was superseded by a later one. A whole block is the
 * complete log up to {@code to}, so a replica removes any record up to that version that the block
 * lacks. A whole block may also list later records.
 *
 * @param floor the version up to which tombstones were dropped; see {@link OwnerLog}
 * @param records the records, in ascending order of version
 */
record LogBlock(
    String owner,
    LogId logId,
    long floor,
    long from,
    long to,
    boolean whole,
    List<CatalogRecord> records) {
  LogBlock withRecords(List<CatalogRecord> others) {
    return new LogBlock(owner, logId, floor, from, to, whole, others);
  }
}
