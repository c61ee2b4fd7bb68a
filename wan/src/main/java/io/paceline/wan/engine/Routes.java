package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Announcement;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routing table, which selects the link to use for each remote datacenter. Routing uses a
 * path-vector protocol like BGP (RFC 4271): each gateway announces its best routes and ignores any
 * route that already passes through it.
 */
final class Routes {
  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final RandomGenerator random;
  private final Exports exports;
  private final Runnable onChanged;
  private final Map<String, Destination> destinations = new TreeMap<>();

  /**
   * Pool descriptions restored from disk. Each is kept here until its datacenter appears in the
   * datacenter list.
   */
  private final Map<String, PoolInfo> restored;

  /**
   * Creates the routing table. {@code onChanged} runs whenever the route to a datacenter changes.
   */
  Routes(
      EngineClock clock,
      LocalMember local,
      ProblemLog problems,
      RandomGenerator random,
      Exports exports,
      WanMemory memory,
      Runnable onChanged) {
    this.clock = clock;
    this.local = local;
    this.problems = problems;
    this.random = random;
    this.exports = exports;
    this.restored = new TreeMap<>(memory.pools);
    this.onChanged = onChanged;
  }

  /** Syncs the routing table with the pool's datacenter list (rule X8). */
  void reconcile() {
    destinations.keySet().retainAll(local.pool().remoteDatacenters());
    for (String name : local.pool().remoteDatacenters()) {
      destinations.computeIfAbsent(
          name, key -> new Destination(clock, local, name, restored.remove(name)));
    }
    review();
  }

  /**
   * Retries route selection for unreachable datacenters, since a previously rejected route may now
   * be usable.
   */
  void review() {
    destinations.values().stream()
        .filter(each -> !each.isReachable())
        .forEach(each -> choose(each, clock.now()));
  }

  Collection<Destination> destinations() {
    return Collections.unmodifiableCollection(destinations.values());
  }

  /** Returns the named datacenter, or empty if it is not in the datacenter list. */
  Optional<Destination> destination(String name) {
    return Optional.ofNullable(destinations.get(name));
  }

  /** Returns the route to the local datacenter. */
  Route local() {
    return new Route(List.of(localHop()), 0, exports.state(), exports.ageNanos(), local.poolInfo());
  }

  /**
   * Returns whether a route leads to a pool whose datacenter name is already owned by another pool.
   */
  boolean isConflict(Route route) {
    return destination(route.datacenter()).filter(each -> each.rejects(route.pool())).isPresent();
  }

  /**
   * Returns the link to use for subscriptions to a datacenter. An ordinary member uses its gateway
   * even when there is no route, because the gateway may still have a stale copy.
   */
  @Nullable Link upstream(String datacenter) {
    return local.isGateway()
        ? destination(datacenter).map(Destination::link).orElse(null)
        : local.gatewayLinks().stream().findFirst().orElse(null);
  }

  /** Returns the known pools to persist across restarts, omitting frequently changing values. */
  Map<String, PoolInfo> remembered() {
    Map<String, PoolInfo> pools = new TreeMap<>();
    destinations.forEach(
        (name, each) ->
            each.pool()
                .ifPresent(
                    pool ->
                        pools.put(name, pool.with(Math.min(pool.members(), 2), pool.gateways()))));
    return pools;
  }

  /**
   * Sends the last known state of each datacenter to this member's new gateway, in case the gateway
   * lost that state in a restart.
   */
  void remind(Link gateway) {
    destinations.values().forEach(each -> each.withdrawal().ifPresent(gateway::send));
  }

  // Route selection.

  /**
   * Handles a route announcement. The route is kept even if its datacenter is not in the datacenter
   * list, in case it is added later.
   */
  void onRoute(Link link, Route route) {
    String name = route.datacenter();
    if (link.received.size() > WanLimits.DATACENTERS && !link.received.containsKey(name)) {
      problems.reportLimit("ignoring new datacenters: the limit is " + WanLimits.DATACENTERS);
      return;
    }
    link.received.put(name, route);
    Destination destination = destinations.get(name);
    if (destination != null) {
      if (destination.rejects(route.pool())) {
        onConflict(link, route, destination);
      }
      choose(destination, clock.now() - route.ageNanos());
    }
  }

  /**
   * Handles a route to a pool whose datacenter name is already taken. If the two local gateways
   * accepted different pools concurrently, both settle on the older pool.
   */
  private void onConflict(Link link, Route route, Destination destination) {
    problems.report(
        "ignoring a route from " + link.peer().name() + ": " + conflict(route.datacenter()));
    if (link.inPool
        && destination.route().filter(own -> route.pool().id() < own.pool().id()).isPresent()) {
      destination.follow(link, extended(link, destination));
      onChanged.run();
    }
  }

  static String conflict(String datacenter) {
    return "two separate pools have the datacenter name \""
        + datacenter
        + "\"; rename one of them, join them into one pool, or, if the old one is gone,"
        + " wait for the stale time";
  }

  void onWithdrawal(Link link, Withdrawal withdrawal) {
    link.received.remove(withdrawal.datacenter());
    Destination destination = destinations.get(withdrawal.datacenter());
    if (destination != null) {
      choose(destination, clock.now() - withdrawal.ageNanos().orElse(0));
      if (destination.adopt(withdrawal)) {
        onChanged.run();
      }
    }
  }

  boolean isUsable(Route route) {
    Destination destination = destinations.get(route.datacenter());
    return destination != null
        && !route.passes(local.pool().localId())
        && (!local.isGateway() || route.path().size() < WanLimits.HOPS)
        && route.ageNanos() < local.policy().staleNanos()
        && !destination.rejects(route.pool())
        && !destination.isOnlyPart(route.pool());
  }

  /** Reruns route selection after a link closes or its round-trip time changes. */
  void reconsider(Link link) {
    link.received.forEach(
        (name, route) ->
            destination(name)
                .ifPresent(each -> choose(each, link.heardNanos() - route.ageNanos())));
  }

  /**
   * Switches to the best route. If no route is left, {@code contactNanos} is recorded as the time
   * of the last contact.
   */
  private void choose(Destination destination, long contactNanos) {
    Link before = destination.link();
    Optional<Route> routeBefore = destination.route();
    Link best = best(destination.name(), before);
    if (best != null) {
      destination.follow(best, extended(best, destination));
    } else if (before != null) {
      destination.lose(contactNanos);
    }
    if (!Objects.equals(best, before) || !destination.route().equals(routeBefore)) {
      onChanged.run();
    }
  }

  /**
   * Returns the link with the best route, preferring fewer transit datacenters, then fewer hops.
   * Ties go to the current route. A route ranks last if its origin gateway's catalog is not
   * current, or if that gateway sees, and therefore exports, only a small part of its pool.
   */
  private @Nullable Link best(String name, @Nullable Link current) {
    List<Link> links =
        local.gatewayLinks().stream()
            .filter(link -> link.received.containsKey(name) && isUsable(received(link, name)))
            .toList();
    int members =
        links.stream().mapToInt(link -> received(link, name).pool().members()).max().orElse(0);
    return links.stream()
        .min(
            Comparator.<Link, Boolean>comparing(link -> !received(link, name).isCurrent())
                .thenComparing(link -> received(link, name).pool().members() <= members / 2)
                .thenComparingInt(link -> via(received(link, name)).size())
                .thenComparingInt(link -> received(link, name).path().size())
                // Break ties by ID so that all gateways pick the same standby and the other
                // standbys can step down.
                .thenComparingLong(link -> link.inPool ? link.peer().id() : Long.MIN_VALUE)
                .thenComparing(link -> !link.equals(current))
                .thenComparingLong(
                    link -> link.distanceNanos() + received(link, name).roundTripNanos()))
        .orElse(null);
  }

  /** Returns a route's transit datacenters, excluding the local datacenter and the destination. */
  List<String> via(Route route) {
    List<String> via = new ArrayList<>();
    for (Hop hop : route.path()) {
      String name = hop.datacenter();
      if (!name.equals(local.datacenter())
          && !name.equals(route.datacenter())
          && !via.contains(name)) {
        via.add(name);
      }
    }
    return List.copyOf(via);
  }

  private static Route received(Link link, String name) {
    return requireNonNull(link.received.get(name));
  }

  private Route extended(Link link, Destination destination) {
    Route route = received(link, destination.name());
    return new Route(
        Stream.concat(Stream.of(localHop()), route.path().stream()).toList(),
        route.roundTripNanos() + link.distanceNanos(),
        route.state(),
        route.ageNanos(),
        route.pool().with(route.pool().members(), destination.gatewaysAfter(route)));
  }

  private Hop localHop() {
    return new Hop(local.pool().localId(), local.datacenter());
  }

  // Route announcements.

  /**
   * Sends urgent route changes to a peer.
   *
   * @param heartbeat whether to also send one non-urgent change. The limit of one keeps link
   *     traffic from growing with membership churn in the other datacenters
   */
  void announce(Link link, boolean heartbeat) {
    if (!local.isGateway() || !link.takesRoutes()) {
      return;
    }
    withdrawUnlisted(link);
    List<Route> minor = new ArrayList<>();
    for (Announcement next : announcements(link)) {
      Announcement last = link.announced.get(next.datacenter());
      if (next instanceof Route route && last instanceof Route old && !isUrgent(link, old, route)) {
        if (!route.equals(old)) {
          minor.add(route);
        }
      } else if (next instanceof Route || !(last instanceof Withdrawal)) {
        send(link, next);
      }
    }
    if (heartbeat && !minor.isEmpty()) {
      send(link, minor.get(random.nextInt(minor.size())));
    }
  }

  private void withdrawUnlisted(Link link) {
    for (String name : List.copyOf(link.announced.keySet())) {
      if (!destinations.containsKey(name)
          && !name.equals(local.datacenter())
          && link.announced.remove(name) instanceof Route last) {
        link.send(new Withdrawal(name, OptionalLong.of(last.ageNanos()), last.pool()));
      }
    }
  }

  private List<Announcement> announcements(Link link) {
    List<Announcement> all = new ArrayList<>();
    if (!link.inPool) {
      all.add(local());
    }
    for (Destination each : destinations.values()) {
      each.route().ifPresentOrElse(all::add, () -> each.withdrawal().ifPresent(all::add));
    }
    return all;
  }

  private static boolean isUrgent(Link link, Route last, Route route) {
    if (last.state() != route.state()
        || last.pool().alone() != route.pool().alone()
        || last.pool().id() != route.pool().id()
        || differMuch(last.roundTripNanos(), route.roundTripNanos())) {
      return true;
    }
    return link.peer().serving()
        && (!last.path().equals(route.path())
            || !last.pool().gateways().equals(route.pool().gateways())
            || differMuch(last.pool().members(), route.pool().members()));
  }

  private static boolean differMuch(long one, long other) {
    return Math.abs(one - other) > Math.max(one, other) / 4;
  }

  private static void send(Link link, Announcement announcement) {
    link.announced.put(announcement.datacenter(), announcement);
    link.send(announcement);
  }
}
