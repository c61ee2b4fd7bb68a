package io.paceline.gossip.internal.replication;

import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * This node's own log and its current epoch.
 *
 * <p>Versions restart at 1 when the process restarts, so peers could mistake the new log for a
 * stale copy of the old one. To prevent this, each run picks an epoch higher than any found in the
 * data directory or reported by peers. If a peer's replica has a later epoch, a different boot ID
 * or different records, the owner refutes it, SWIM-style, by raising its epoch and republishing all
 * records.
 */
final class LocalLog {
  /**
   * How long tombstones are kept. A peer that was unreachable for longer receives the whole log
   * instead of a delta.
   */
  static final Duration TOMBSTONE_KEEP = Duration.ofMinutes(10);

  private record Tombstone(long version, long atNanos) {}

  /**
   * A service that has passed the limit checks. Holds the original instance, its encoding, and the
   * instance that peers will decode from it.
   */
  private record Encoded(ServiceInstance source, Bytes body, ServiceInstance replicated) {
    int bytes() {
      return new CatalogRecord(source.id(), 0, body, null).bytes();
    }
  }

  /**
   * Changes that are waiting to be persisted. Their capacity is set aside so that health check
   * output cannot use it up.
   */
  private record Reserved(List<Encoded> records, List<String> removals, long bytes) {
    static final Reserved NOTHING = new Reserved(List.of(), List.of(), 0);
  }

  private final ReplicationConfig config;
  private final String node;
  private final Deque<Tombstone> tombstones = new ArrayDeque<>();

  private final LogReplica log;
  private final HeapAccount account;

  /** The epoch that this run has chosen, or the stored epoch if it has not chosen one yet. */
  private long epochChosen;

  private long epochWitnessed;
  private Reserved reserved = Reserved.NOTHING;

  LocalLog(ReplicationConfig config, String node, HeapBudget heap) {
    this.config = config;
    this.node = node;
    this.log = new LogReplica(node, new LogId(0, 0));
    this.account = heap.open(HeapShare.REGISTRATIONS);
    account.utilization(this::utilization);
  }

  /** Charges the heap account twice the log's size, to cover the registry's copy as well. */
  void charge() {
    account.resize(2 * log.heapBytes());
  }

  private double utilization() {
    double ofHeap = (double) log.heapBytes() / config.maxLocalHeapBytes();
    double ofBytes = (double) log.bytes() / config.maxOwnerBytes();
    double ofRecords = (double) log.services() / config.maxOwnerRecords();
    return Math.max(ofHeap, Math.max(ofBytes, ofRecords));
  }

  LogReplica log() {
    return log;
  }

  /**
   * Initializes the log with the stored epoch (0 without a data directory) and a boot id that is
   * unique to this run.
   */
  void start(long epochStored, long bootId) {
    epochChosen = epochStored;
    log.beginLog(new LogId(0, bootId));
  }

  boolean isPublished() {
    return log.logId().epoch() > 0;
  }

  /** Returns whether the log has never been written to and has no known earlier epoch. */
  boolean isBlank() {
    return log.upTo() == 0 && log.logId().epoch() <= 1;
  }

  /**
   * Records an epoch reported by a peer. Epochs that are too far ahead are ignored, so that forged
   * reports cannot exhaust the epoch space.
   */
  void witnessEpoch(long epoch) {
    if (epoch - epochChosen <= CatalogLimits.EPOCH_STEP) {
      epochWitnessed = Math.max(epochWitnessed, epoch);
    }
  }

  /**
   * Returns whether a new epoch is needed to supersede a peer's replica of the local log. None is
   * needed if the two epochs are far apart, because {@link AntiEntropy} resets the replica in that
   * case.
   */
  boolean conflictsWith(LogState claim) {
    if (!isPublished() || isBlank()) {
      // No peer can have a valid replica of a blank log.
      return isPublished();
    }
    return !claim.logId().isFarFrom(log.logId())
        && (claim.isAheadOf(LogState.of(log))
            || claim.divergesFrom(log)
            || (claim.logId().epoch() == epochChosen && !claim.logId().equals(log.logId())));
  }

  /** Starts a new epoch that is higher than any known epoch, keeping the existing records. */
  long beginLog() {
    epochChosen = Math.max(epochWitnessed, epochChosen) + 1;
    log.beginLog(new LogId(epochChosen, log.logId().bootId()));
    return epochChosen;
  }

  // Mutations.

  /**
   * Registers or replaces a service. While a reservation is pending, this method may be used only
   * to update health check results.
   *
   * @return whether anything changed
   * @throws IllegalArgumentException if a limit would be exceeded, in which case the log is
   *     unchanged
   */
  boolean register(ServiceInstance instance) {
    return put(new ProjectedSize().put(instance));
  }

  /**
   * Encodes changes and reserves capacity for them, so that {@link #publishReserved} cannot fail.
   * Removals are counted first, followed by the registrations in order.
   *
   * @throws IllegalArgumentException if the changes would exceed a limit. The message names the
   *     limit, and nothing is reserved
   */
  void reserve(List<ServiceInstance> registered, List<String> deregistered) {
    release();
    ProjectedSize size = new ProjectedSize();
    deregistered.forEach(size::remove);
    List<Encoded> records = registered.stream().map(size::put).toList();
    reserved =
        new Reserved(records, deregistered, records.stream().mapToLong(Encoded::bytes).sum());
  }

  void release() {
    reserved = Reserved.NOTHING;
  }

  /**
   * Applies the reserved changes.
   *
   * @param latest the reserved services, with their latest check results
   * @return whether anything changed
   */
  boolean publishReserved(long nowNanos, List<ServiceInstance> latest) {
    long before = log.upTo();
    Reserved changes = reserved;
    release();
    changes.removals.forEach(id -> deregister(nowNanos, id));
    changes.records.forEach(this::put);
    Set<ServiceInstance> encoded = changes.records.stream().map(Encoded::source).collect(toSet());
    latest.stream().filter(instance -> !encoded.contains(instance)).forEach(this::register);
    return log.upTo() != before;
  }

  private boolean put(Encoded record) {
    String id = record.source.id();
    CatalogRecord held = log.record(id);
    if (held != null && held.body().equals(record.body)) {
      return false;
    }
    log.put(id, record.body, record.replicated);
    return true;
  }

  /** The projected size of the log after the pending changes. */
  private final class ProjectedSize {
    private int services = log.services();
    private long bytes = log.bytes();
    private long heapBytes = log.heapBytes();

    void remove(String id) {
      CatalogRecord held = log.record(id);
      if (held != null && !held.isTombstone()) {
        services--;
        bytes -= held.body().size();
        heapBytes -= held.heapBytes();
      }
    }

    /**
     * Encodes a service and adds it to the projected size. If the health check output does not fit,
     * it is dropped and only the status is kept. Otherwise a long error message could leave a
     * failing service marked healthy. For the same reason, {@link ShortRecords} makes room for a
     * drain or maintenance mode, which may also exceed the heap's limit by their few bytes.
     */
    Encoded put(ServiceInstance instance) {
      ServiceInstance localInstance = InstanceBuilder.from(instance).node(node).build();
      // Never set the limit below current usage. A status change needs no extra memory and must
      // succeed even if the log is already over its limit.
      long maxHeapBytes = Math.max(config.maxLocalHeapBytes(), heapBytes);
      CatalogRecord held = log.record(localInstance.id());
      remove(localInstance.id());
      services++;
      if (held == null) {
        // Include the ID, because peers count it toward the size limit.
        bytes += CatalogRecord.tombstone(localInstance.id(), 0).bytes();
      }
      Bytes body = RecordCodec.encode(localInstance);
      long room =
          Math.min(CatalogLimits.RECORD_BYTES, config.maxOwnerBytes() - bytes - reserved.bytes);
      Predicate<Bytes> fits =
          form -> form.size() <= room && heapBytes + heapBytes(localInstance, form) <= maxHeapBytes;
      if (!fits.test(body)) {
        body = RecordCodec.encode(ShortRecords.withoutOutputs(localInstance));
      }
      boolean onlyWithdraws = false;
      if (!fits.test(body)) {
        Bytes registered = RecordCodec.encode(ShortRecords.asRegistered(localInstance));
        if (registered.size() < body.size()) {
          onlyWithdraws = held != null && registered.size() <= held.body().size();
          if (onlyWithdraws || fits.test(registered)) {
            body = RecordCodec.encode(ShortRecords.shortest(localInstance));
          }
        }
      }
      bytes += body.size();
      requireLimits(localInstance.id(), body);
      ServiceInstance replicated = asReplicated(localInstance, body);
      heapBytes += heapBytes(replicated, body);
      if (heapBytes > maxHeapBytes && !onlyWithdraws) {
        throw new IllegalArgumentException(
            "the services of this node would take %s bytes of memory, its heap allows %s"
                .formatted(heapBytes, config.maxLocalHeapBytes()));
      }
      return new Encoded(instance, body, replicated);
    }

    private static long heapBytes(ServiceInstance instance, Bytes body) {
      return new CatalogRecord(instance.id(), 0, body, instance).heapBytes();
    }

    private void requireLimits(String id, Bytes body) {
      if (body.size() > CatalogLimits.RECORD_BYTES) {
        throw new IllegalArgumentException(
            "service \"%s\" takes %s bytes, at most %s are allowed"
                .formatted(id, body.size(), CatalogLimits.RECORD_BYTES));
      }
      if (services > config.maxOwnerRecords() && services > log.services()) {
        throw new IllegalArgumentException(
            "this node would own %s services, at most %s are allowed"
                .formatted(services, config.maxOwnerRecords()));
      }
      if (bytes > config.maxOwnerBytes()) {
        throw new IllegalArgumentException(
            "the services of this node would take %s bytes, at most %s are allowed"
                .formatted(bytes, config.maxOwnerBytes()));
      }
    }
  }

  /**
   * Returns the instance as peers see it. The encoding loses some details, such as fractions of a
   * millisecond.
   */
  private ServiceInstance asReplicated(ServiceInstance localInstance, Bytes body) {
    try {
      return RecordCodec.decode(node, localInstance.id(), body);
    } catch (WireFormatException e) {
      // The cause is an internal type, and has no stack trace to add.
      throw new IllegalArgumentException(
          "service \"" + localInstance.id() + "\": " + e.getMessage());
    }
  }

  /** Removes a service. Returns false if the service was not registered. */
  boolean deregister(long nowNanos, String id) {
    if (!log.contains(id)) {
      return false;
    }
    log.remove(id);
    tombstones.addLast(new Tombstone(log.upTo(), nowNanos));
    return true;
  }

  List<ServiceInstance> registrations() {
    return log.instances();
  }

  /** Drops expired or excess tombstones, and raises the floor to the last dropped version. */
  void forgetTombstones(long nowNanos) {
    long keep = TOMBSTONE_KEEP.toNanos();
    long floor = log.floor();
    while (!tombstones.isEmpty()
        && (tombstones.size() > CatalogLimits.TOMBSTONES
            || nowNanos - tombstones.getFirst().atNanos() >= keep)) {
      floor = tombstones.removeFirst().version();
    }
    // Raise the floor outside the loop, because each call scans all older records.
    log.raiseFloor(floor);
  }
}
