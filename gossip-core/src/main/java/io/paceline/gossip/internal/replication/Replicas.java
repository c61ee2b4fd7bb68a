package io.paceline.gossip.internal.replication;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.swim.Counters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's copy of every member's log. A log is <em>visible</em> (to readers and included
 * in digests) if its owner supports the catalog protocol and is alive or suspect. When an owner
 * dies or leaves, its log is retained for a while, hidden and read-only. If the owner comes back,
 * {@link ReturnedOwners} decides when to make the log visible again.
 */
final class Replicas {
  /** How long a hidden log is retained, to avoid transferring it again when a partition heals. */
  static final Duration DOWN_KEEP = Duration.ofHours(1);

  /** The result of merging a block. */
  enum Outcome {
    /** The block contained something new. */
    CHANGED,
    /**
     * The block was ignored because it contains nothing new, belongs to an earlier log generation,
     * or has an implausibly distant epoch.
     */
    KNOWN,
    /** The block is only part of a newer log generation, so the whole log is needed. */
    NEEDS_WHOLE,
    /** The block's owner is not known to be alive or suspect, or does not support the catalog. */
    UNKNOWN_OWNER,
    /** The block would exceed a limit. */
    REFUSED
  }

  private record RingKey(long hash, String owner) {
    static final Comparator<RingKey> ORDER =
        ((Comparator<RingKey>) (a, b) -> Long.compareUnsigned(a.hash, b.hash))
            .thenComparing(RingKey::owner);

    static RingKey of(LogReplica log) {
      return new RingKey(log.hash(), log.owner());
    }
  }

  private final ReplicationConfig config;
  private final PeerTable peers;
  private final CatalogView view;
  private final Counters<CatalogCounter> counters;

  private final Map<String, LogReplica> logs = new LinkedHashMap<>();
  private final TreeMap<RingKey, LogReplica> visibleLogs = new TreeMap<>(RingKey.ORDER);

  /** Maps each departed owner to the time it died or left, oldest first. */
  private final Map<String, Long> downSince = new LinkedHashMap<>();

  private final HeapAccount account;
  private final RecordPool pool = new RecordPool();

  /** The heap size of all logs except the local one, ignoring the savings from deduplication. */
  private long heapBytes;

  /** The portion of {@link #heapBytes} used by logs whose owners have died or left. */
  private long downHeapBytes;

  private final DigestChecksums checksums = new DigestChecksums();

  Replicas(
      ReplicationConfig config,
      PeerTable peers,
      CatalogView view,
      Counters<CatalogCounter> counters,
      HeapBudget heap) {
    this.config = config;
    this.peers = peers;
    this.view = view;
    this.counters = counters;
    this.account = heap.open(HeapShare.REPLICAS, config.maxReplicaHeapBytes());
    account.utilization(this::utilization);
  }

  @Nullable LogReplica log(String owner) {
    return logs.get(owner);
  }

  /** Returns whether a log is visible and included in digests. */
  boolean isVisible(LogReplica log) {
    return visibleLogs.containsKey(RingKey.of(log));
  }

  int size() {
    return logs.size();
  }

  long heapBytes() {
    return heapBytes - pool.savedBytes();
  }

  /**
   * Estimates the available memory, including memory that can be reclaimed from owners that have
   * died or left.
   */
  long availableBytes() {
    return account.limit() - heapBytesOfOwnersUp();
  }

  /**
   * Estimates the heap used by logs whose owners are alive or suspect, assuming that all logs
   * benefit equally from deduplication.
   */
  private long heapBytesOfOwnersUp() {
    return (long) (heapBytes() * (1 - (double) downHeapBytes / Math.max(1, heapBytes)));
  }

  /**
   * Returns how close the largest log is to its limit. An owner's changes are rejected once its log
   * is as large as the remaining free memory.
   */
  private double utilization() {
    long largest =
        logs.values().stream()
            .filter(log -> peers.capable(log.owner()) != null)
            .mapToLong(LogReplica::heapBytes)
            .max()
            .orElse(0);
    return account.partOfLimit(heapBytesOfOwnersUp() + largest);
  }

  /** Returns the number of records in all logs, including tombstones. */
  int records() {
    return logs.values().stream().mapToInt(LogReplica::size).sum();
  }

  /** Returns the visible logs in a range, in hash order. */
  List<LogReplica> visibleIn(HashRange range) {
    return visibleIn(range, Integer.MAX_VALUE);
  }

  /** Returns the first {@code max} visible logs in a range, in hash order. */
  List<LogReplica> visibleIn(HashRange range, int max) {
    List<LogReplica> found = new ArrayList<>();
    for (LogReplica log : visibleLogs.tailMap(new RingKey(range.first(), ""), true).values()) {
      if (found.size() == max || !range.contains(log.hash())) {
        break;
      }
      found.add(log);
    }
    return found;
  }

  /**
   * Returns a checksum for each subrange. Each checksum is the sum of per-log hashes, so the order
   * of the logs doesn't matter.
   */
  List<Long> checksums(HashRange range) {
    List<Long> kept = checksums.checksums(range);
    return kept == null ? sums(range) : kept;
  }

  private List<Long> sums(HashRange range) {
    long[] sums = new long[HashRange.PARTS];
    visibleIn(range).forEach(log -> sums[range.partOf(log.hash())] += log.digestChecksum());
    return Arrays.stream(sums).boxed().toList();
  }

  /**
   * Starts including the local log in digests. Local changes are applied directly to that log,
   * bypassing this class.
   */
  void publish(LogReplica local) {
    add(local);
  }

  private void add(LogReplica log) {
    logs.put(log.owner(), log);
    makeVisible(log);
  }

  private void makeVisible(LogReplica log) {
    if (visibleLogs.put(RingKey.of(log), log) == null) {
      checksums.add(log);
    }
  }

  private void hide(LogReplica log) {
    if (visibleLogs.remove(RingKey.of(log)) != null) {
      checksums.remove(log);
    }
  }

  // Membership changes.

  /**
   * Handles a peer that is alive or suspect. Returns its log, still hidden, if one was retained
   * while the peer was down; otherwise returns null.
   */
  @Nullable LogReplica onUp(CatalogPeer peer) {
    LogReplica log = logs.get(peer.name());
    List<ServiceInstance> visible = visibleInstances(log);
    view.publish(peer, peer.isCapable() ? visible : List.of());
    // Drop the log if the member was replaced by a process without catalog support.
    if (log != null && !peer.isCapable()) {
      view.hideServices(peer.name(), visible);
      forget(log);
    }
    return log != null && clearDown(log) ? log : null;
  }

  /** Removes the log's owner from the set of departed owners. Returns whether it was in the set. */
  private boolean clearDown(LogReplica log) {
    boolean wasDown = downSince.remove(log.owner()) != null;
    downHeapBytes -= wasDown ? log.heapBytes() : 0;
    return wasDown;
  }

  /** Hides a log until it is confirmed to be current. */
  void onUnconfirmed(LogReplica log) {
    view.hideServices(log.owner(), log.instances());
    hide(log);
  }

  /** Makes a returning owner's log visible again, now that it is known to be current. */
  void onConfirmed(LogReplica log) {
    makeVisible(log);
    log.instances().forEach(instance -> view.change(log.owner(), null, instance));
  }

  private List<ServiceInstance> visibleInstances(@Nullable LogReplica log) {
    return log != null && isVisible(log) ? log.instances() : List.of();
  }

  void onDown(long nowNanos, String name) {
    LogReplica log = logs.get(name);
    view.hide(name, visibleInstances(log));
    if (log != null) {
      hide(log);
      if (downSince.putIfAbsent(name, nowNanos) == null) {
        downHeapBytes += log.heapBytes();
      }
    }
    if (downSince.size() > CatalogLimits.LOGS_DOWN) {
      forgetLongestDown();
    }
  }

  /** Evicts logs whose owners have been down for longer than the retention period. */
  void expire(long nowNanos) {
    long keep = DOWN_KEEP.toNanos();
    while (!downSince.isEmpty()) {
      long longest = downSince.values().iterator().next();
      if (nowNanos - longest < keep) {
        return;
      }
      forgetLongestDown();
    }
  }

  private void forgetLongestDown() {
    forget(requireNonNull(logs.get(downSince.keySet().iterator().next())));
  }

  private void forget(LogReplica log) {
    heapBytes -= log.heapBytes();
    log.records().forEach(pool::release);
    logs.remove(log.owner());
    hide(log);
    clearDown(log);
    account.resize(heapBytes());
  }

  // Blocks from peers.

  Outcome merge(LogBlock block) {
    if (peers.capable(block.owner()) == null) {
      return Outcome.UNKNOWN_OWNER;
    }
    LogReplica log = logs.get(block.owner());
    if (log != null
        && (log.logId().isAfter(block.logId()) || log.logId().isFarFrom(block.logId()))) {
      return Outcome.KNOWN;
    }
    boolean begins = log == null || block.logId().isAfter(log.logId());
    if (begins && log != null && !block.whole() && log.size() > 0) {
      // Wait for the whole log, because merging only part of it would briefly hide services that
      // still exist.
      return Outcome.NEEDS_WHOLE;
    }
    LogBlock decoded = decodeIfRoom(log, begins, block);
    Outcome outcome =
        decoded == null ? Outcome.REFUSED : merge(log == null ? newLog(block) : log, decoded);
    // Release the extra memory that was reserved for decoding.
    account.resize(heapBytes());
    return outcome;
  }

  private Outcome merge(LogReplica log, LogBlock block) {
    long before = log.heapBytes();
    boolean restarts = block.logId().isAfter(log.logId());
    if (restarts) {
      log.restart(block.logId());
    }
    boolean changed = log.merge(block) || restarts;
    heapBytes += log.heapBytes() - before;
    countNotUnderstood(log, block);
    return changed ? Outcome.CHANGED : Outcome.KNOWN;
  }

  /** Clears a replica and switches it to the generation reported by its owner. */
  void reset(LogReplica log, LogId logId) {
    long before = log.heapBytes();
    log.restart(logId);
    heapBytes += log.heapBytes() - before;
    account.resize(heapBytes());
  }

  private LogReplica newLog(LogBlock block) {
    String owner = block.owner();
    // Epoch -1 sorts before every real generation.
    LogReplica log = new LogReplica(owner, new LogId(-1, 0), pool);
    log.listener(
        (before, after) -> {
          if (isVisible(log)) {
            view.change(owner, before, after);
          }
        });
    add(log);
    heapBytes += log.heapBytes();
    return log;
  }

  /** Returns the block with its new records decoded, or null if the block would exceed a limit. */
  private @Nullable LogBlock decodeIfRoom(
      @Nullable LogReplica log, boolean begins, LogBlock block) {
    LogReplica base = log == null || begins ? new LogReplica(block.owner(), block.logId()) : log;
    long ownerBytes = base.bytes() + base.growth(block);
    // Enforce the limits only if the log grows, so that an owner that is over a limit can still
    // remove services.
    if (ownerBytes > (log == null ? 0 : log.bytes())
        && (ownerBytes > config.maxOwnerBytes()
            || base.sizeWith(block) > config.maxOwnerRecords() + CatalogLimits.TOMBSTONES)) {
      return null;
    }
    LogReplica.Decoded decoded = base.decode(block, this::makeRoomToDecode);
    if (decoded == null) {
      return null;
    }
    long held = log == null ? 0 : log.heapBytes();
    long more = base.heapBytes() + decoded.heapGrowth() - held;
    return makeRoom(() -> more <= FairBudget.room(held, heapBytes(), account.limit()))
        ? decoded.block()
        : null;
  }

  /**
   * Tries to reserve memory for decoding new records, and returns whether it succeeded. Memory held
   * by the records being replaced is not counted as free, because other records may share it.
   */
  private boolean makeRoomToDecode(long bytes) {
    return bytes <= FairBudget.room(0, 0, account.limit())
        && makeRoom(() -> account.tryResize(heapBytes() + bytes));
  }

  /**
   * Evicts departed owners' logs until there is enough memory. Returns false if evicting all of
   * them is not enough.
   */
  private boolean makeRoom(BooleanSupplier isEnough) {
    while (!isEnough.getAsBoolean()) {
      if (downSince.isEmpty()) {
        return false;
      }
      forgetLongestDown();
    }
    return true;
  }

  private void countNotUnderstood(LogReplica log, LogBlock block) {
    for (CatalogRecord record : block.records()) {
      CatalogRecord held = log.record(record.id());
      if (held != null && !held.isTombstone() && held.instance() == null) {
        counters.increment(CatalogCounter.UNDECODABLE);
      }
    }
  }
}
