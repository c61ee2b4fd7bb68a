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
 * Chooses the link over which each remote datacenter is reached. It is a path-vector protocol like
 * BGP (RFC 4271): each gateway announces its best routes, and ignores those that already pass
 * through it.
 */
final class Routes {
  private final EngineClock clock;
  private final LocalMember local;
  private final ProblemLog problems;
  private final RandomGenerator random;
  private final Exports exports;
  private final Runnable onChanged;
  private final Map<String, Destination> destinations = new TreeMap<>();

  /** Pools restored from disk, held until their datacenters are listed. */
  private final Map<String, PoolInfo> restored;

  /** Creates the table. {@code onChanged} runs when a datacenter gets another route. */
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

  /** Looks for routes that were not acceptable when they arrived. */
  void review() {
    destinations.values().stream()
        .filter(each -> !each.isReachable())
        .forEach(each -> choose(each, clock.now()));
  }

  Collection<Destination> destinations() {
    return Collections.unmodifiableCollection(destinations.values());
  }

  /** Returns a datacenter, or empty if it is not listed. */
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
   * Returns the link on which to subscribe to a datacenter. A member always uses its gateway, which
   * may have a stale copy.
   */
  @Nullable Link upstream(String datacenter) {
    return local.isGateway()
        ? destination(datacenter).map(Destination::link).orElse(null)
        : local.gatewayLinks().stream().findFirst().orElse(null);
  }

  /** Returns the known pools to store for the next run, without the values that change often. */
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

  /** Tells a member's new gateway what the member knows, because the gateway may have restarted. */
  void remind(Link gateway) {
    destinations.values().forEach(each -> each.withdrawal().ifPresent(gateway::send));
  }

  // Choosing.

  /**
   * Handles a route. The route is kept even if its datacenter is not listed, because the datacenter
   * may be listed later.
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
   * Handles a route to a second pool with a known name. If the two local gateways have accepted
   * different pools at the same moment, they agree on the older pool.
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
        + "\"; rename one of them, or join them into one pool";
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

  /** Chooses the routes again after a link has closed, or its round trip has changed. */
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
   * Returns the link of the best route: the one with the fewest datacenters, and then the fewest
   * hops. In a tie, the current route stays. A gateway that sees only a small part of its pool
   * comes last, because it exports only that part. A gateway whose catalog is not current also
   * comes last.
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
                // All gateways use the same standby, so that the others can resign.
                .thenComparingLong(link -> link.inPool ? link.peer().id() : Long.MIN_VALUE)
                .thenComparing(link -> !link.equals(current))
                .thenComparingLong(
                    link -> link.distanceNanos() + received(link, name).roundTripNanos()))
        .orElse(null);
  }

  /** Returns the datacenters between the local one and the end of a route. */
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

  // Announcing.

  /**
   * Sends the routes that a peer needs immediately.
   *
   * @param heartbeat whether to also send one route with a minor change. Sending only one means
   *     that the traffic of a link does not grow with the joins and leaves in all other datacenters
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
