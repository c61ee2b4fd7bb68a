package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.hash.StableHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A copy of one owner's log, holding the latest record for each service ID. Every change gets a new
 * version, and a removal is stored as a record without a body (a tombstone).
 *
 * <p>Merging is commutative, associative and idempotent. For each ID the higher version wins, and a
 * later log generation (see {@link LogId}) replaces an earlier one. Two mechanisms prevent a
 * replica from exposing removed services:
 *
 * <ol>
 *   <li>The <em>floor</em>. The owner discards old tombstones and raises the floor to the last
 *       discarded version. Records at or below the floor are therefore accepted only from a block
 *       that contains the whole log. A replica that is missing any version up to the floor needs
 *       such a block to catch up.
 *   <li><em>Completeness</em>. Receiving version 7 does not imply that version 6 was received.
 *       {@link VersionRanges} tracks the received versions, and only the contiguous prefix counts
 *       when replicas are compared.
 * </ol>
 */
final class LogReplica {
  /** Notified of each change in a merge, before the next one is applied. */
  interface ChangeListener {
    void onChange(@Nullable ServiceInstance before, @Nullable ServiceInstance after);
  }

  /**
   * A block with its new records decoded, plus the amount by which merging it would increase {@link
   * #heapBytes}.
   */
  record Decoded(LogBlock block, long heapGrowth) {}

  private static final int EMPTY_HEAP_BYTES = 600;
  private static final ChangeListener NO_LISTENER = (_, _) -> {};

  private final String owner;
  private final long hash;
  private final @Nullable RecordPool pool;
  private final Map<String, CatalogRecord> byId = new LinkedHashMap<>();
  private final TreeMap<Long, CatalogRecord> byVersion = new TreeMap<>();

  /** Maps each hidden instance's ID to the version of the rejected change that superseded it. */
  private final Map<String, Long> withheld = new HashMap<>();

  private LogId logId;
  private VersionRanges seen = new VersionRanges();
  private long floor;
  private long bytes;
  private long heapBytes = EMPTY_HEAP_BYTES;
  private int tombstones;
  private long recordHashes;

  private Runnable checksumListener = () -> {};
  private ChangeListener listener = NO_LISTENER;

  /** Creates a log that does not deduplicate its records through a pool. */
  LogReplica(String owner, LogId logId) {
    this(owner, logId, null);
  }

  LogReplica(String owner, LogId logId, @Nullable RecordPool pool) {
    this.pool = pool;
    this.owner = owner;
    this.hash = StableHash.of(owner);
    this.logId = logId;
  }

  String owner() {
    return owner;
  }

  /**
   * Returns the hash of the owner's name, which determines where the log falls in a digest's hash
   * range.
   */
  long hash() {
    return hash;
  }

  LogId logId() {
    return logId;
  }

  long floor() {
    return floor;
  }

  /** Returns the highest version received with no gaps before it. */
  long upTo() {
    return seen.upTo();
  }

  /** Returns whether a version is missing below the highest known one. */
  boolean hasGap() {
    return seen.hasGap();
  }

  /**
   * Returns whether this replica is missing changes whose tombstones have been dropped. If so, it
   * needs the whole log to catch up.
   */
  boolean isBehindFloor() {
    return seen.upTo() < floor;
  }

  /** Returns the log's heap size, ignoring the savings from deduplication. */
  long heapBytes() {
    return heapBytes;
  }

  /** Returns the encoded size of the records. */
  long bytes() {
    return bytes;
  }

  /** Returns the number of records, including tombstones. */
  int size() {
    return byId.size();
  }

  /** Returns the number of records other than tombstones. */
  int services() {
    return byId.size() - tombstones;
  }

  boolean contains(String id) {
    CatalogRecord record = byId.get(id);
    return record != null && !record.isTombstone();
  }

  @Nullable CatalogRecord record(String id) {
    return byId.get(id);
  }

  /** Returns all decoded service instances that are not hidden. */
  List<ServiceInstance> instances() {
    List<ServiceInstance> instances = new ArrayList<>();
    for (CatalogRecord record : byId.values()) {
      if (record.instance() != null && !withheld.containsKey(record.id())) {
        instances.add(record.instance());
      }
    }
    return instances;
  }

  Collection<CatalogRecord> records() {
    return Collections.unmodifiableCollection(byId.values());
  }

  void listener(ChangeListener newListener) {
    listener = newListener;
  }

  /** Sets a callback that runs before any operation that may change {@link #digestChecksum}. */
  void checksumListener(Runnable newWatcher) {
    checksumListener = newWatcher;
  }

  /**
   * Returns a checksum of all records and their versions. A forged record shows up as a checksum
   * mismatch between replicas.
   */
  long checksum() {
    return StableHash.with(StableHash.with(hash, recordHashes), seen.highest());
  }

  /**
   * Returns the hash that this log contributes to a digest. Replicas with the same hash hold the
   * same records.
   */
  long digestChecksum() {
    long sum = StableHash.with(hash, logId.epoch());
    sum = StableHash.with(sum, logId.bootId());
    sum = StableHash.with(sum, upTo());
    sum = StableHash.with(sum, floor);
    return StableHash.with(sum, checksum());
  }

  // Mutations made by the owner.

  /** Registers or replaces a service. Only the log's owner calls this. */
  void put(String id, Bytes body, ServiceInstance instance) {
    apply(new CatalogRecord(id, nextVersion(), body, instance));
  }

  /** Removes a service that the log contains. Only the log's owner calls this. */
  void remove(String id) {
    apply(CatalogRecord.tombstone(id, nextVersion()));
  }

  private long nextVersion() {
    checksumListener.run();
    long version = seen.upTo() + 1;
    seen.add(version - 1, version);
    return version;
  }

  /** Starts a new log generation, keeping the existing records. */
  void beginLog(LogId newLogId) {
    checksumListener.run();
    logId = newLogId;
  }

  /** Raises the floor to the given version and discards all tombstones at or below it. */
  void raiseFloor(long newFloor) {
    if (newFloor > floor) {
      checksumListener.run();
      floor = newFloor;
      for (CatalogRecord record : List.copyOf(byVersion.headMap(newFloor, true).values())) {
        if (record.isTombstone()) {
          forget(record);
        }
      }
    }
  }

  // Replication.

  /**
   * Returns the changes after the peer's version, or the whole log if a delta cannot bring the peer
   * up to date.
   */
  LogBlock blockAfter(LogId peerLogId, long theirUpTo) {
    boolean follows = peerLogId.equals(logId) && theirUpTo >= floor;
    return follows ? block(Math.min(theirUpTo, upTo()), upTo()) : wholeBlock();
  }

  LogBlock block(long from, long to) {
    List<CatalogRecord> records = List.copyOf(byVersion.subMap(from, false, to, true).values());
    return new LogBlock(owner, logId, floor, from, to, false, records);
  }

  LogBlock wholeBlock() {
    return new LogBlock(owner, logId, floor, 0, upTo(), true, List.copyOf(byVersion.values()));
  }

  /** Clears this replica and switches it to a later log generation. */
  void restart(LogId newLogId) {
    checksumListener.run();
    for (CatalogRecord record : List.copyOf(byId.values())) {
      forget(record);
    }
    logId = newLogId;
    floor = 0;
    seen = new VersionRanges();
  }

  /**
   * Merges a block that belongs to this log's generation.
   *
   * @return whether the block contained anything new
   */
  boolean merge(LogBlock block) {
    checksumListener.run();
    return block.whole() ? mergeWhole(block) : mergePart(block);
  }

  private boolean mergePart(LogBlock block) {
    boolean changed = block.floor() > floor;
    raiseFloor(block.floor());
    for (CatalogRecord record : block.records()) {
      changed |= record.version() > floor && mergeRecord(record);
    }
    // Versions below the floor do not count as seen, because their tombstones were dropped.
    return seen.add(Math.max(block.from(), floor), block.to()) || changed;
  }

  private boolean mergeWhole(LogBlock block) {
    if (block.to() < floor) {
      // Ignore a block that ends below the floor. It may contain removed records whose tombstones
      // have already been dropped.
      return false;
    }
    boolean changed = block.floor() > floor || block.to() > upTo();
    raiseFloor(block.floor());
    if (block.to() > upTo()) {
      Set<String> listed = new HashSet<>();
      for (CatalogRecord record : block.records()) {
        if (isWorthKeeping(record)) {
          listed.add(record.id());
          mergeRecord(record);
        }
      }
      sweep(listed, block.to());
      seen.add(0, block.to());
    }
    return changed;
  }

  private boolean mergeRecord(CatalogRecord record) {
    boolean newer = isNewer(record);
    if (newer) {
      apply(record.decoded(owner));
    }
    return newer;
  }

  private boolean isWorthKeeping(CatalogRecord record) {
    return !record.isTombstone() || record.version() > floor;
  }

  /** Removes records up to version {@code to} that are absent from a whole-log block. */
  private void sweep(Set<String> ids, long to) {
    for (CatalogRecord record : List.copyOf(byVersion.headMap(to, true).values())) {
      if (!ids.contains(record.id())) {
        forget(record);
      }
    }
  }

  /**
   * Decodes the new records in a block from this log's generation. Decoding stops at the memory
   * limit, because a decoded record can be 25 times its encoded size.
   *
   * @param fits tests whether the records decoded so far fit in memory; tombstones always fit
   * @return the decoded block, or null if the records do not fit
   */
  @Nullable Decoded decode(LogBlock block, LongPredicate fits) {
    long floorAfter = Math.max(floor, block.floor());
    if (block.whole() && (block.to() < floor || block.to() <= upTo())) {
      // Nothing to decode, because none of the block's records will be merged.
      return new Decoded(block, 0);
    }
    List<CatalogRecord> records = new ArrayList<>(block.records());
    Set<String> replaced = new HashSet<>();
    long added = 0;
    for (int i = 0; i < records.size(); i++) {
      CatalogRecord record = records.get(i);
      boolean counts = record.version() > floorAfter || (block.whole() && !record.isTombstone());
      if (counts && isNewer(record)) {
        records.set(i, record.decoded(owner));
        replaced.add(record.id());
        added += records.get(i).heapBytes();
        if (!record.isTombstone() && !fits.test(added)) {
          return null;
        }
      }
    }
    if (block.whole()) {
      Set<String> listed = records.stream().map(CatalogRecord::id).collect(Collectors.toSet());
      byVersion.headMap(block.to(), true).values().stream()
          .map(CatalogRecord::id)
          .filter(id -> !listed.contains(id))
          .forEach(replaced::add);
    }
    long freed =
        replaced.stream()
            .map(byId::get)
            .filter(Objects::nonNull)
            .mapToLong(CatalogRecord::heapBytes)
            .sum();
    return new Decoded(block.withRecords(records), added - freed);
  }

  /**
   * Handles a block that was rejected for exceeding a limit by hiding any instances that it reports
   * as failed, moved, draining or removed. The old records stay in place, so no extra memory is
   * needed.
   */
  void withholdOutdated(LogBlock block) {
    boolean later = block.logId().isAfter(logId);
    Map<String, CatalogRecord> changes = new LinkedHashMap<>();
    if (block.whole()) {
      for (CatalogRecord held : byId.values()) {
        changes.put(held.id(), CatalogRecord.tombstone(held.id(), block.to()));
      }
    }
    block.records().forEach(record -> changes.put(record.id(), record));
    for (CatalogRecord record : changes.values()) {
      CatalogRecord held = byId.get(record.id());
      ServiceInstance old = held == null ? null : held.instance();
      if (held == null
          || old == null
          || (!later && record.version() <= withheld.getOrDefault(held.id(), held.version()))) {
        continue;
      }
      if (!isOutdated(old, record.decoded(owner).instance())) {
        if (withheld.remove(held.id()) != null) {
          listener.onChange(null, old);
        }
      } else if (withheld.put(held.id(), record.version()) == null) {
        listener.onChange(old, null);
      }
    }
  }

  /** Returns whether a request to the old instance may fail, given its latest state. */
  private static boolean isOutdated(ServiceInstance old, @Nullable ServiceInstance latest) {
    return latest == null
        || (latest.health() == HealthStatus.CRITICAL && old.health() != HealthStatus.CRITICAL)
        || (latest.drainingUntil().isPresent() && old.drainingUntil().isEmpty())
        || !latest.service().equals(old.service())
        || !latest.address().equals(old.address())
        || latest.port() != old.port();
  }

  /**
   * Returns how much the encoded size would grow after merging a block from this log's generation.
   */
  long growth(LogBlock block) {
    long growth = block.whole() ? -bytes : 0;
    for (CatalogRecord record : block.records()) {
      CatalogRecord held = block.whole() ? null : byId.get(record.id());
      growth += record.bytes() - (held == null ? 0 : held.bytes());
    }
    return growth;
  }

  /**
   * Returns an upper bound for the number of records after merging a block of the same generation.
   */
  int sizeWith(LogBlock block) {
    if (block.whole()) {
      return block.records().size();
    }
    long added = block.records().stream().filter(r -> !byId.containsKey(r.id())).count();
    return byId.size() + (int) added;
  }

  private boolean isNewer(CatalogRecord record) {
    CatalogRecord held = byId.get(record.id());
    // Each version identifies exactly one change. Ignore records that reuse a version.
    return (held == null || held.version() < record.version())
        && !byVersion.containsKey(record.version());
  }

  private void apply(CatalogRecord received) {
    CatalogRecord record = pool == null ? received : pool.acquire(received);
    CatalogRecord before = byId.get(record.id());
    if (before != null) {
      uncount(before);
      if (before.isTombstone()) {
        // Remove the tombstone first, so that a re-registered service moves to the end of the
        // iteration order.
        byId.remove(record.id());
      }
    }
    byId.put(record.id(), record);
    byVersion.put(record.version(), record);
    bytes += record.bytes();
    heapBytes += record.heapBytes();
    recordHashes += received.hash();
    tombstones += record.isTombstone() ? 1 : 0;
    // A hidden instance stays hidden if this record is older than the rejected change.
    if (record.version() >= withheld.getOrDefault(record.id(), 0L)) {
      listener.onChange(before == null ? null : release(before), record.instance());
    }
  }

  private void forget(CatalogRecord record) {
    byId.remove(record.id());
    uncount(record);
    listener.onChange(release(record), null);
  }

  private void uncount(CatalogRecord record) {
    byVersion.remove(record.version());
    bytes -= record.bytes();
    heapBytes -= record.heapBytes();
    recordHashes -= record.hash();
    tombstones -= record.isTombstone() ? 1 : 0;
    if (pool != null) {
      pool.release(record);
    }
  }

  /**
   * Stops withholding a record that is being replaced. Returns its instance if it was visible, or
   * null otherwise.
   */
  private @Nullable ServiceInstance release(CatalogRecord record) {
    return withheld.remove(record.id()) == null ? record.instance() : null;
  }
}
