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
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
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

  private static final Set<InstanceState> UNHEALTHY =
      EnumSet.of(InstanceState.MAINTENANCE, InstanceState.CRITICAL, InstanceState.WARNING);

  /**
   * A service that has no instances left. Records the node that ran the last instance, and when
   * this agent saw that instance disappear.
   *
   * @param hasFailed whether the node failed, rather than left gracefully
   */
  record Down(String service, String node, Instant since, boolean hasFailed) {}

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

  private record InState(InstanceKey instance, InstanceState state) {}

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
      BiFunction<InstanceKey, InstanceState, Optional<Instant>> entered) {
    List<Change> lost(String service) {
      return lost.getOrDefault(Names.lowerCase(service), List.of());
    }

    Optional<Down> down(String service) {
      return Optional.ofNullable(down.get(Names.lowerCase(service)));
    }

    /** Returns when an instance entered a state other than passing, if gossip has reported it. */
    @Nullable Instant since(ServiceEntry entry, InstanceState state) {
      return state == InstanceState.PASSING
          ? null
          : entered.apply(InstanceKey.of(entry), state).orElse(null);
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

  // Guarded by this.
  private final Deque<Down> down = new ArrayDeque<>();
  private final Deque<Change> lost = new ArrayDeque<>();
  private final Deque<Change> events = new ArrayDeque<>();
  private long eventCount;
  // Has every state but passing, until the instance leaves the state or the catalog.
  private final Map<InState, Change> entered = new LinkedHashMap<>();
  private CatalogSnapshot previous;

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
    this.previous = catalog.get();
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
    DefaultServiceCatalog.of(gossip)
        .watchUnfiltered(changed -> history.update(), SharedThreads.EXECUTOR);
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
    return new Past(previous, lostByService, downByService, this::entered);
  }

  private synchronized Optional<Instant> entered(InstanceKey instance, InstanceState state) {
    return Optional.ofNullable(entered.get(new InState(instance, state))).map(Change::at);
  }

  /** Returns the services that lost their last instance because its member failed or left. */
  synchronized List<Down> down() {
    update();
    return List.copyOf(down);
  }

  /** Returns the instances on members that failed or crashed and have not yet recovered. */
  synchronized List<Change> lost() {
    update();
    lost.removeIf(item -> hasLeft.test(item.node()));
    return List.copyOf(lost);
  }

  /** Returns the latest status change of each instance that is not passing. */
  synchronized List<Change> unhealthy() {
    update();
    return entered.entrySet().stream()
        .filter(item -> UNHEALTHY.contains(item.getKey().state()))
        .map(Map.Entry::getValue)
        .toList();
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
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    Instant expired = now.minus(RETENTION);
    down.removeIf(
        item -> !item.since().isAfter(expired) || !current.service(item.service()).isEmpty());
    if (!Difference.ofNodes(previous.nodes(), current.nodes()).isEmpty()) {
      lost.removeIf(item -> isPresent(item.node(), current) || hasLeft.test(item.node()));
    }
    for (Difference<ServiceView> service :
        Difference.ofServices(previous.services(), current.services())) {
      Difference.ofService(service.before(), service.after())
          .forEach(instance -> note(instance, current, now));
      if (service.after() == null) {
        ServiceView view = service.latest();
        view.entries().stream()
            .filter(entry -> lostItsMember(entry, current))
            .map(entry -> entry.node().name())
            .map(node -> new Down(view.service(), node, now, !hasLeft.test(node)))
            .max(Comparator.comparing(Down::hasFailed))
            .ifPresent(last -> add(down, MAX_SERVICES, last));
      }
    }
    previous = current;
  }

  private void note(Difference<ServiceEntry> instance, CatalogSnapshot current, Instant now) {
    ServiceEntry before = instance.before();
    ServiceEntry after = instance.after();
    ServiceEntry entry = instance.latest();
    InstanceKey key = InstanceKey.of(entry);
    Set<InstanceState> states = after == null ? Set.of() : InstanceState.allOf(after);
    for (InstanceState state : InstanceState.values()) {
      if (states.contains(state) && state != InstanceState.PASSING) {
        entered.computeIfAbsent(
            new InState(key, state), any -> Change.of(state.text(), entry, now));
      } else if (before != null) {
        entered.remove(new InState(key, state));
      }
    }
    if (after == null) {
      if (lostItsMember(entry, current)) {
        add(lost, MAX_LOST_INSTANCES, Change.of(InstanceState.LOST.text(), entry, now));
      } else {
        addEvent(Change.of("deregistered", entry, now));
      }
      return;
    }
    InstanceState health = InstanceState.ofChecks(after);
    if (before != null && InstanceState.ofChecks(before) == health) {
      return;
    }
    // Don't record an event for instances that appear during the initial sync or when their member
    // joins, because they are not new registrations.
    if (!previous.freshness().isUnknown() && isPresent(entry.node().name(), previous)) {
      addEvent(Change.of(before == null ? "registered" : health.text(), entry, now));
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

  private static <T> void add(Deque<T> to, int max, T entry) {
    if (to.size() == max) {
      to.removeFirst();
    }
    to.addLast(entry);
  }
}
