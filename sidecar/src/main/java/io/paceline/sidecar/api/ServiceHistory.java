package io.paceline.sidecar.api;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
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
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
   * How long after a member appears its instances and checks may still be arriving. Peers fetch
   * them separately, usually within a second.
   */
  static final Duration ARRIVAL = Duration.ofSeconds(30);

  private static final Set<InstanceState> UNHEALTHY =
      EnumSet.of(InstanceState.MAINTENANCE, InstanceState.CRITICAL, InstanceState.WARNING);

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

  /** Identifies a node check. Gossip and Consul give it the same name, but not the same ID. */
  record CheckKey(String member, String name) {}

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
  private final Onsets<InstanceKey> instances = new Onsets<>();
  private final Onsets<CheckKey> nodeChecks = new Onsets<>();
  private final Map<String, Instant> presentSince = new HashMap<>();
  private CatalogSnapshot previous = new SnapshotBuilder().snapshot();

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
    return instances.of(instance);
  }

  /** Returns when a node check entered a state, if gossip has reported it. */
  synchronized Optional<Onset> onset(CheckKey check, InstanceState state) {
    return Optional.ofNullable(nodeChecks.of(check).get(state));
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
    for (String service :
        instances.subjects().stream().map(InstanceKey::service).distinct().toList()) {
      for (ServiceEntry entry : previous.service(service).entries()) {
        InstanceState health = InstanceState.ofChecks(entry);
        Onset onset = instances.of(InstanceKey.of(entry)).get(health);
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

  private void noteNode(Difference<NodeEntry> node, CatalogSnapshot current, Instant now) {
    String name = node.latest().name();
    Map<CheckKey, InstanceState> before = checksOf(node.before());
    if (!isPresent(name, current)) {
      if (presentSince.containsKey(name) && !isArriving(name, now)) {
        // What did not come back after the member's last absence was deregistered meanwhile.
        instances.forgetHidden(key -> key.member().equals(name));
        nodeChecks.forgetHidden(key -> key.member().equals(name));
      }
      presentSince.remove(name);
      before.keySet().forEach(hasLeft.test(name) ? nodeChecks::remove : nodeChecks::hide);
      return;
    }
    presentSince.putIfAbsent(name, now);
    Map<CheckKey, InstanceState> after = checksOf(node.after());
    before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(nodeChecks::remove);
    boolean isArriving = isArriving(name, now);
    after.forEach(
        (key, state) -> {
          boolean isFirstSight = isArriving && !before.containsKey(key);
          if (isFirstSight) {
            nodeChecks.restore(key);
          }
          nodeChecks.put(key, Set.of(state), new Onset(now, isFirstSight));
        });
  }

  /** Of several checks with one name, the worst counts. */
  private static Map<CheckKey, InstanceState> checksOf(@Nullable NodeEntry node) {
    Map<CheckKey, InstanceState> states = new HashMap<>();
    if (node != null && !node.crashed()) {
      for (CheckReport check : node.checks()) {
        states.merge(
            new CheckKey(node.name(), check.name()),
            InstanceState.of(check),
            BinaryOperator.minBy(Comparator.naturalOrder()));
      }
    }
    return states;
  }

  /** Returns whether what appears on a member now may have been there before this agent saw it. */
  private boolean isArriving(String member, Instant now) {
    return previous.freshness().isUnknown()
        || now.isBefore(presentSince.getOrDefault(member, now).plus(ARRIVAL));
  }

  private void noteInstance(
      Difference<ServiceEntry> instance, CatalogSnapshot current, Instant now) {
    ServiceEntry before = instance.before();
    ServiceEntry entry = instance.latest();
    if (instance.after() == null) {
      noteRemoval(entry, current, now);
      return;
    }
    InstanceKey key = InstanceKey.of(entry);
    boolean isFirstSight = before == null && isArriving(key.member(), now);
    Optional<InstanceState> earlier =
        isFirstSight
            ? instances.restore(key).map(ServiceHistory::health)
            : Optional.ofNullable(before).map(InstanceState::ofChecks);
    instances.put(key, InstanceState.allOf(entry), new Onset(now, isFirstSight));

    InstanceState health = InstanceState.ofChecks(entry);
    if (earlier.isPresent()) {
      if (earlier.get() != health) {
        addEvent(Change.of(health.text(), entry, now));
      }
    } else if (!previous.freshness().isUnknown() && isPresent(key.member(), previous)) {
      // The instances of the initial sync, and those that a member brings along, are not new.
      addEvent(Change.of("registered", entry, now));
    }
  }

  private static InstanceState health(Set<InstanceState> states) {
    return states.stream().filter(UNHEALTHY::contains).findAny().orElse(InstanceState.PASSING);
  }

  private void noteRemoval(ServiceEntry entry, CatalogSnapshot current, Instant now) {
    InstanceKey key = InstanceKey.of(entry);
    if (!lostItsMember(entry, current)) {
      instances.remove(key);
      addEvent(Change.of("deregistered", entry, now));
    } else if (hasLeft.test(key.member())) {
      instances.remove(key);
    } else {
      instances.hide(key);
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
