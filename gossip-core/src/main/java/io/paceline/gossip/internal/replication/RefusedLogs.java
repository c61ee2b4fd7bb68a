package io.paceline.gossip.internal.replication;

import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members whose changes were rejected because of a limit. The affected services are
 * stale until the changes are merged or their owner is down. If there are too many services to
 * track, the whole catalog is marked stale.
 */
final class RefusedLogs {
  private static final String REASON = "the services of a member exceed a limit of the catalog";

  /**
   * The rejected changes of one owner.
   *
   * @param state the latest log state that was rejected
   * @param retryAtNanos the time before which the log is not requested again
   * @param services the mutable set of services that the rejected changes affect
   */
  private record Refusal(
      LogState state, long retryAtNanos, Freshness freshness, Set<String> services) {}

  /**
   * A failed attempt to store a whole log. Fetching the log again is pointless until more memory is
   * available, because its outdated instances have already been hidden.
   *
   * @param availableBytes the memory available at the time of the attempt
   */
  private record Attempt(LogState state, long availableBytes, long expiresAtNanos) {
    boolean covers(long nowNanos, LogState other) {
      return expiresAtNanos - nowNanos > 0
          && state.logId().equals(other.logId())
          && !other.isAheadOf(state);
    }
  }

  /** The last failed attempt to store each rejected log, keyed by owner. */
  private final Map<String, Attempt> attempts = new HashMap<>();

  /**
   * The rejected changes for each alive or suspect owner, in the order in which the owners will be
   * notified.
   */
  private final Map<String, Refusal> byOwner = new LinkedHashMap<>();

  /**
   * Owners whose rejected services are not tracked by name. While this set is non-empty, any
   * service may be incomplete.
   */
  private final Set<String> unnamed = new HashSet<>();

  /** The number of oversized responses received for each owner's log since it was last merged. */
  private final Map<String, Integer> oversized = new HashMap<>();

  /**
   * The first log in the most recent request. It is cleared when the log is merged or the response
   * turns out to be too large.
   */
  private @Nullable LogState requested;

  /** The total number of service names tracked across all owners. */
  private int services;

  private final Replicas replicas;
  private final CatalogView view;
  private final CatalogOutbox outbox;

  RefusedLogs(Replicas replicas, CatalogView view, CatalogOutbox outbox) {
    this.replicas = replicas;
    this.view = view;
    this.outbox = outbox;
  }

  /**
   * Records a rejected block and marks its services as stale. {@code held} is the local replica of
   * the owner's log, if any.
   */
  void onRefused(long nowNanos, CatalogPeer owner, LogBlock block, @Nullable LogReplica held) {
    String name = owner.name();
    LogState state = LogState.of(block);
    Refusal refusal = refuse(nowNanos, state);
    if (block.whole()) {
      long expiresAtNanos = nowNanos + CatalogLimits.FUTILE_REFUSAL_NANOS;
      attempts.put(name, new Attempt(state, replicas.availableBytes(), expiresAtNanos));
    }
    if (!unnamed.contains(name)) {
      int known = services;
      boolean named = changedInstances(block, held).allMatch(each -> remember(refusal, each));
      if (services > known) {
        view.publishRefused(name, refusal.services, refusal.freshness);
      }
      if (!named) {
        markUnnamed(nowNanos, name);
      }
    }
    warn(owner);
  }

  /**
   * Counts an oversized response against the first log in the last request, since only that log can
   * make a response exceed one page. The log is rejected after several such responses. One is not
   * enough, because the dropped message may have been unrelated, or other streams may have been
   * using the memory.
   */
  void onResponseTooLarge(long nowNanos, PeerTable peers) {
    LogState state = requested;
    if (state == null) {
      return;
    }
    requested = null;
    CatalogPeer owner = peers.capable(state.owner());
    if (owner != null
        && !contains(state.owner())
        && oversized.merge(state.owner(), 1, Integer::sum) >= CatalogLimits.OVERSIZED_RESPONSES) {
      refuse(nowNanos, state);
      markUnnamed(nowNanos, state.owner());
      warn(owner);
    }
  }

  private Refusal refuse(long nowNanos, LogState state) {
    Refusal before = byOwner.get(state.owner());
    Refusal refusal =
        new Refusal(
            before != null && before.state.isAheadOf(state) ? before.state : state,
            nowNanos + CatalogLimits.REFUSAL_NANOS,
            before != null ? before.freshness : FreshnessCause.LIMIT.partial(nowNanos, REASON),
            before != null ? before.services : new TreeSet<>(Names.ORDER));
    byOwner.put(state.owner(), refusal);
    return refusal;
  }

  private void markUnnamed(long nowNanos, String owner) {
    if (unnamed.add(owner) && unnamed.size() == 1) {
      view.limitedFreshness(FreshnessCause.LIMIT.partial(nowNanos, REASON));
    }
  }

  private void warn(CatalogPeer owner) {
    String name = owner.name();
    outbox.limitReached(
        owner,
        "rejected services of %s; %s stale until they fit; give this process a larger heap, or register fewer"
            .formatted(name, unnamed.contains(name) ? "the catalog is" : "they are"));
  }

  /** Returns the instances that a block would add, change or remove, decoding them lazily. */
  private static Stream<ServiceInstance> changedInstances(
      LogBlock block, @Nullable LogReplica held) {
    Stream<ServiceInstance> changed =
        block.records().stream().flatMap(record -> changedInstances(block.owner(), record, held));
    if (held == null || !block.whole()) {
      return changed;
    }
    Set<String> kept = block.records().stream().map(CatalogRecord::id).collect(toSet());
    return Stream.concat(
        changed, held.instances().stream().filter(old -> !kept.contains(old.id())));
  }

  private static Stream<ServiceInstance> changedInstances(
      String owner, CatalogRecord record, @Nullable LogReplica held) {
    CatalogRecord old = held == null ? null : held.record(record.id());
    if (old != null && old.body().equals(record.body())) {
      return Stream.empty();
    }
    return Stream.concat(
        Stream.ofNullable(old == null ? null : old.instance()),
        Stream.ofNullable(record.decoded(owner).instance()));
  }

  /**
   * Records an instance's service as affected, unless the tracking limit has been reached. Returns
   * false if the whole catalog must be marked stale, either because the service could not be
   * tracked or because the instance is on an external node.
   */
  private boolean remember(Refusal refusal, ServiceInstance instance) {
    if (services < CatalogLimits.REFUSED_SERVICES && refusal.services.add(instance.service())) {
      services++;
    }
    return refusal.services.contains(instance.service()) && instance.externalNode().isEmpty();
  }

  /**
   * Records a request and restarts the backoff for its first log. This can't wait for the response,
   * which may be too large to receive at all.
   */
  void onRequested(long nowNanos, LogState first) {
    requested = first;
    long retryAtNanos = nowNanos + CatalogLimits.REFUSAL_NANOS;
    byOwner.computeIfPresent(
        first.owner(),
        (_, last) -> new Refusal(last.state, retryAtNanos, last.freshness, last.services));
  }

  void onMerged(LogReplica log) {
    if (requested != null
        && requested.owner().equals(log.owner())
        && !requested.isAheadOf(LogState.of(log))) {
      requested = null;
      oversized.remove(log.owner());
    }
    Refusal refusal = byOwner.get(log.owner());
    if (refusal != null
        && (!refusal.state.isAheadOf(LogState.of(log))
            || refusal.state.logId().isFarFrom(log.logId()))) {
      forget(log.owner());
    }
  }

  /**
   * Clears a member's rejection state. Called when its log has been merged, or when the member is
   * down or doesn't support the catalog protocol.
   */
  void forget(String owner) {
    attempts.remove(owner);
    oversized.remove(owner);
    Refusal refusal = byOwner.remove(owner);
    if (refusal != null) {
      services -= refusal.services.size();
      view.publishRefused(owner, List.of(), Freshness.CURRENT);
    }
    if (unnamed.remove(owner) && unnamed.isEmpty()) {
      view.limitedFreshness(Freshness.CURRENT);
    }
  }

  /** Returns the worst freshness among services with rejected changes. */
  Freshness freshness() {
    return byOwner.values().stream()
        .map(Refusal::freshness)
        .reduce(Freshness.CURRENT, Freshness::and);
  }

  boolean contains(String owner) {
    return byOwner.containsKey(owner);
  }

  /**
   * Returns the next batch of rejected log states to report to their owners, in round-robin order.
   */
  List<LogState> nextToReport() {
    List<Refusal> next =
        byOwner.values().stream().limit(CatalogLimits.REFUSALS_PER_DIGEST).toList();
    for (Refusal refusal : next) {
      byOwner.remove(refusal.state.owner());
      byOwner.put(refusal.state.owner(), refusal);
    }
    return next.stream().map(Refusal::state).toList();
  }

  /**
   * Returns whether to hold off requesting a log, either because it was rejected recently or
   * because it would be rejected again.
   */
  boolean isBackingOff(long nowNanos, LogState offered) {
    Refusal refusal = byOwner.get(offered.owner());
    Attempt attempt = attempts.get(offered.owner());
    boolean isFutile =
        attempt != null
            && attempt.covers(nowNanos, offered)
            && replicas.availableBytes() <= attempt.availableBytes;
    return isFutile || (refusal != null && refusal.retryAtNanos - nowNanos > 0);
  }
}
