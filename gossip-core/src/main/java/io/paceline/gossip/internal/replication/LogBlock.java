package io.paceline.gossip.internal.replication;

import java.util.List;

/**
 * A slice of an owner's log, as sent between members. It contains all records with versions from
 * {@code from} (exclusive) to {@code to} (inclusive); any version that is absent has been
 * superseded. If {@code whole} is set, the block is the complete log up to {@code to}, and a
 * replica removes any records up to that version that are not in the block. A whole block may also
 * include later records.
 *
 * @param floor the version up to which tombstones have been dropped; see {@link LogReplica}
 * @param records the records, in ascending version order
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
