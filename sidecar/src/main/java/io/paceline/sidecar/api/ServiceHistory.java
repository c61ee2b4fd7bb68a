package io.paceline.sidecar.api;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.http.internal.catalog.InstanceState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records changes to the instances in the gossip catalog since this agent started. This is needed
 * to report missing instances, because the catalog simply omits them when their member fails.
 * Changes are detected by comparing consecutive snapshots. An instance is considered <em>lost</em>
 * if its member disappeared at the same time, and deregistered otherwise. Thread-safe.
 */
public final class ServiceHistory {
  static final Duration RETENTION = Duration.ofHours(24);

  // The history is bounded because peers can create any number of names. When a limit is reached,
  // the oldest entry is evicted.
  static final int MAX_SERVICES = 1_024;
  private static final int MAX_LOST_INSTANCES = 4_096;
  private static final int MAX_EVENTS = 256;

  /**
   * A service that has no instances left. Records the node that ran the last instance, and when
   * this agent saw that instance disappear.
   */
  record Down(String service, String node, Instant since, Fate fate) {
    /** Returns whether the service is missing by accident. */
    boolean isOutage() {
      return fate == Fate.FAILED;
    }
  }

  /** What became of the member that ran a service's last instance. */
  enum Fate {
    FAILED,
    LEFT,
    /** The member failed, and was then marked as left or removed from the member list. */
    REMOVED
  }

  /**
   * A change to an instance. {@code type} is {@code registered}, {@code deregistered}, or the new
   * state.
   */
  record Change(
      String type, String service, String id, String node, String address, int port, Instant at) {
    static Change of(String type, ServiceEntry entry, Instant at) {
      ServiceInstance instance = entry.instance();
      return new Change(
          type,
          instance.service(),
          instance.id(),
          entry.node().name(),
          entry.address(),
          entry.port(),
          at);
    }

    InstanceKey key() {
      return new InstanceKey(Names.lowerCase(service), node, id);
    }

    /** Returns what is remembered of the instance. Its tags and checks could fill the heap. */
    ServiceEntry outline() {
      return ServiceEntry.of(
          InstanceBuilder.of(service).id(id).port(port).build(),
          NodeEntry.builder(node, address, "").build());
    }
  }

  /**
   * The most recent changes.
   *
   * @param count how many changes there have been since the agent started
   */
  record Events(List<Change> latest, long count) {}

  /** What a diagnosis needs of the history. The maps have lowercase service names. */
  record Past(
      CatalogSnapshot gossip,
      Map<String, List<Change>> lost,
      Map<String, Down> down,
      Function<InstanceKey, Map<InstanceState, Onset>> onsets) {
    List<Change> lost(String service) {
      return lost.getOrDefault(Names.lowerCase(service), List.of());
    }

    Optional<Down> down(String service) {
      return Optional.ofNullable(down.get(Names.lowerCase(service)));
    }

    /** Returns when an instance entered each state other than passing, as gossip reported it. */
    Map<InstanceState, Onset> onsets(ServiceEntry entry) {
      return onsets.apply(InstanceKey.of(entry));
    }

    Set<String> missingServices() {
      Set<String> services = new HashSet<>(lost.keySet());
      services.addAll(down.keySet());
      return services;
    }
  }

  private final Supplier<CatalogSnapshot> catalog;
  private final Predicate<String> hasLeft;
  private final InstantSource clock;
  private final Instant watchingSince;

  // Guarded by this.
  private final List<Down> down = new ArrayList<>();
  private final Deque<Change> lost = new ArrayDeque<>();
  private final Deque<Change> events = new ArrayDeque<>();
  private long eventCount;
  private CatalogSnapshot previous = new SnapshotBuilder().snapshot();
  private final StateTimes times = new StateTimes(this::isLoading);

  /**
   * Creates an empty history.
   *
   * @param hasLeft tests whether a member has left gracefully or is no longer in the member list
   */
  ServiceHistory(
      Supplier<CatalogSnapshot> catalog, Predicate<String> hasLeft, InstantSource clock) {
    this.catalog = catalog;
    this.hasLeft = hasLeft;
    this.clock = clock;
    this.watchingSince = now();
    update();
  }

  /**
   * Tracks a node's gossip catalog until the node is closed. This would not work with Consul's
   * catalog, which keeps failed nodes until they are deregistered.
   */
  public static ServiceHistory watch(DefaultGossipNode node, ServiceCatalog gossip) {
    Predicate<String> hasLeft =
        name ->
            node.serfMember(name)
                .map(Member::status)
                .map(status -> status == MemberStatus.LEFT || status == MemberStatus.LEAVING)
                .orElse(true);
    ServiceHistory history = new ServiceHistory(gossip::snapshot, hasLeft, InstantSource.system());
    DefaultServiceCatalog.of(gossip).watchUnfiltered(_ -> history.update(), SharedThreads.EXECUTOR);
    return history;
  }

  /** Brings the history up to date and returns the catalog snapshot that it reflects. */
  synchronized CatalogSnapshot snapshot() {
    update();
    return previous;
  }

  synchronized Past past() {
    Map<String, List<Change>> lostByService =
        lost().stream().collect(Collectors.groupingBy(item -> Names.lowerCase(item.service())));
    Map<String, Down> downByService = new HashMap<>();
    down.forEach(item -> downByService.put(Names.lowerCase(item.service()), item));
    return new Past(previous, lostByService, downByService, this::onsets);
  }

  private synchronized Map<InstanceState, Onset> onsets(InstanceKey instance) {
    return times.of(instance);
  }

  /** Returns when a node check entered a state, if gossip has reported it. */
  synchronized Optional<Onset> onset(StateTimes.CheckKey check, InstanceState state) {
    return times.of(check, state);
  }

  /** Returns when the agent started. No recorded time is earlier. */
  Instant watchingSince() {
    return watchingSince;
  }

  /** Returns the services that lost their last instance because its member failed or left. */
  synchronized List<Down> down() {
    update();
    noteDepartures();
    return List.copyOf(down);
  }

  /** Returns the instances on members that failed or crashed and have not yet recovered. */
  synchronized List<Change> lost() {
    update();
    noteDepartures();
    return List.copyOf(lost);
  }

  /** A failed member's departure does not change the catalog, so each read looks for it. */
  private void noteDepartures() {
    lost.removeIf(item -> hasLeft.test(item.node()));
    down.replaceAll(
        item ->
            item.isOutage() && hasLeft.test(item.node())
                ? new Down(item.service(), item.node(), item.since(), Fate.REMOVED)
                : item);
  }

  /** Returns the latest status change of each instance that is not passing. */
  synchronized List<Change> unhealthy() {
    update();
    List<Change> changes = new ArrayList<>();
    for (String service : times.troubledServices()) {
      for (ServiceEntry entry : previous.service(service).entries()) {
        InstanceState health = InstanceState.ofChecks(entry);
        Onset onset = times.of(InstanceKey.of(entry)).get(health);
        if (onset != null) {
          changes.add(Change.of(health.text(), entry, onset.at()));
        }
      }
    }
    changes.sort(Comparator.comparing(Change::at));
    return changes;
  }

  /**
   * Returns recent changes, oldest first. Lost instances are omitted, because they are implied by
   * their member's failure.
   */
  synchronized List<Change> events() {
    update();
    return List.copyOf(events);
  }

  /** Returns the {@link #events} that follow the first {@code seen} ones. */
  synchronized Events eventsAfter(long seen) {
    long skipped = Math.max(0, events.size() - (eventCount - seen));
    return new Events(events.stream().skip(skipped).toList(), eventCount);
  }

  /** Updates the history. Call it whenever the catalog changes. */
  synchronized void update() {
    CatalogSnapshot current = catalog.get();
    Instant now = now();
    Instant expired = now.minus(RETENTION);
    down.removeIf(
        item -> !item.since().isAfter(expired) || !current.service(item.service()).isEmpty());
    List<Difference<NodeEntry>> nodes = Difference.ofNodes(previous.nodes(), current.nodes());
    nodes.forEach(node -> noteNode(node, current, now));
    if (!nodes.isEmpty()) {
      // A member that is back answers for its services itself, also for those that it has dropped.
      lost.removeIf(item -> isPresent(item.node(), current) || hasLeft.test(item.node()));
      down.removeIf(item -> isPresent(item.node(), current));
    }
    for (Difference<ServiceView> service :
        Difference.ofServices(previous.services(), current.services())) {
      Difference.ofService(service.before(), service.after())
          .forEach(instance -> noteInstance(instance, current, now));
      if (service.after() == null) {
        ServiceView view = service.latest();
        view.entries().stream()
            .filter(entry -> lostItsMember(entry, current))
            .map(entry -> entry.node().name())
            .map(
                node ->
                    new Down(
                        view.service(), node, now, hasLeft.test(node) ? Fate.LEFT : Fate.FAILED))
            .max(Comparator.comparing(Down::isOutage))
            .ifPresent(last -> add(down, MAX_SERVICES, last));
      }
    }
    previous = current;
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Returns whether the changes since the previous snapshot belong to the initial sync. */
  private boolean isLoading() {
    return previous.freshness().isUnknown();
  }

  private void noteNode(Difference<NodeEntry> node, CatalogSnapshot current, Instant now) {
    String name = node.latest().name();
    if (isPresent(name, current)) {
      times.onMember(node.before(), node.latest(), now);
    } else {
      times.onMemberGone(name, node.before(), hasLeft.test(name), now);
    }
  }

  private void noteInstance(
      Difference<ServiceEntry> instance, CatalogSnapshot current, Instant now) {
    ServiceEntry entry = instance.latest();
    if (instance.after() == null) {
      noteRemoval(entry, current, now);
      return;
    }
    Optional<InstanceState> earlier = times.onInstance(instance.before(), entry, now);
    InstanceState health = InstanceState.ofChecks(entry);
    if (earlier.isPresent()) {
      if (earlier.get() != health) {
        addEvent(Change.of(health.text(), entry, now));
      }
    } else if (!isLoading() && isPresent(InstanceKey.of(entry).member(), previous)) {
      // The instances of the initial sync, and those that a member brings along, are not new.
      addEvent(Change.of("registered", entry, now));
    }
  }

  private void noteRemoval(ServiceEntry entry, CatalogSnapshot current, Instant now) {
    InstanceKey key = InstanceKey.of(entry);
    if (!lostItsMember(entry, current)) {
      times.remove(key);
      addEvent(Change.of("deregistered", entry, now));
    } else if (hasLeft.test(key.member())) {
      times.remove(key);
    } else {
      times.hide(key);
      add(lost, MAX_LOST_INSTANCES, Change.of(InstanceState.LOST.text(), entry, now));
    }
  }

  private void addEvent(Change change) {
    add(events, MAX_EVENTS, change);
    eventCount++;
  }

  /**
   * Returns whether an instance disappeared because its member did. Instances on external nodes
   * never count, because an external node is also removed when its last instance is deregistered.
   */
  private static boolean lostItsMember(ServiceEntry entry, CatalogSnapshot current) {
    return entry.instance().externalNode().isEmpty() && !isPresent(entry.node().name(), current);
  }

  private static boolean isPresent(String node, CatalogSnapshot snapshot) {
    return snapshot.node(node).filter(entry -> !entry.crashed()).isPresent();
  }

  private static <T> void add(SequencedCollection<T> to, int max, T entry) {
    if (to.size() == max) {
      to.removeFirst();
    }
    to.addLast(entry);
  }
}
