package io.paceline.sidecar.api;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
  record Down(String service, String node, Instant since) {}

  /**
   * A change to an instance. {@code what} is {@code registered}, {@code deregistered}, {@code
   * lost}, {@code maintenance}, or the new health status.
   */
  record Change(String type, String service, String id, String node, Instant at) {}

  private record Key(String node, String id) {}

  private final Supplier<CatalogSnapshot> catalog;
  private final Predicate<String> hasLeft;
  private final InstantSource clock;

  // Guarded by this.
  private final Deque<Down> down = new ArrayDeque<>();
  private final Deque<Change> lost = new ArrayDeque<>();
  private final Deque<Change> events = new ArrayDeque<>();
  // Entries are removed when their instance leaves the catalog.
  private final Map<Key, Change> unhealthy = new LinkedHashMap<>();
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
    gossip.watchAll(changed -> history.update());
    return history;
  }

  /** Brings the history up to date and returns the catalog snapshot that it reflects. */
  synchronized CatalogSnapshot snapshot() {
    update();
    return previous;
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
    return List.copyOf(unhealthy.values());
  }

  /**
   * Returns recent changes, oldest first. Lost instances are omitted, because they are implied by
   * their member's failure.
   */
  synchronized List<Change> events() {
    update();
    return List.copyOf(events);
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
            .findFirst()
            .ifPresent(
                entry ->
                    add(down, MAX_SERVICES, new Down(view.service(), entry.node().name(), now)));
      }
    }
    previous = current;
  }

  private void note(Difference<ServiceEntry> instance, CatalogSnapshot current, Instant now) {
    ServiceEntry before = instance.before();
    ServiceEntry after = instance.after();
    ServiceEntry entry = instance.latest();
    Key key = new Key(entry.node().name(), entry.instance().id());
    Function<String, Change> change =
        type -> new Change(type, entry.instance().service(), key.id(), key.node(), now);
    if (after == null) {
      unhealthy.remove(key);
      if (lostItsMember(entry, current)) {
        add(lost, MAX_LOST_INSTANCES, change.apply("lost"));
      } else {
        add(events, MAX_EVENTS, change.apply("deregistered"));
      }
      return;
    }
    String status = status(after);
    if (before != null && status(before).equals(status)) {
      return;
    }
    if (after.instance().health() == HealthStatus.PASSING) {
      unhealthy.remove(key);
    } else {
      unhealthy.put(key, change.apply(status));
    }
    // Don't record an event for instances that appear during the initial sync or when their member
    // joins, because they are not new registrations.
    if (!previous.freshness().isUnknown() && isPresent(key.node(), previous)) {
      add(events, MAX_EVENTS, change.apply(before == null ? "registered" : status));
    }
  }

  private static String status(ServiceEntry entry) {
    return entry.instance().checks().stream().anyMatch(CheckReport::isMaintenance)
        ? "maintenance"
        : entry.instance().health().text();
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
