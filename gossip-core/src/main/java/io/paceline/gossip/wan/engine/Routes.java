package io.paceline.gossip.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.wan.engine.WanMessage.EndOfRoutes;
import io.paceline.gossip.wan.engine.WanMessage.Hop;
import io.paceline.gossip.wan.engine.WanMessage.Route;
import io.paceline.gossip.wan.limits.WanLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The link by which each remote datacenter is reached. A path-vector protocol, as BGP (RFC 4271):
 * each gateway announces its best routes, and ignores those that already pass through it.
 */
final class Routes {
  /** A remote datacenter, reachable or not. */
  static final class Destination {
    /** The last chosen route, with the local member as its first hop. */
    Route route;

    /** Null while it is unreachable. */
    @Nullable Link link;

    long lostNanos;

    private Destination(Route route) {
      this.route = route;
    }
  }

  private final WanState state;
  private final Exports exports;
  private final Runnable onChanged;
  private final Map<String, Destination> destinations = new TreeMap<>();

  /** {@code onChanged} runs when a datacenter is new, removed, or has another route. */
  Routes(WanState state, Exports exports, Runnable onChanged) {
    this.state = state;
    this.exports = exports;
    this.onChanged = onChanged;
  }

  Map<String, Destination> destinations() {
    return Collections.unmodifiableMap(destinations);
  }

  Stream<Route> reachable() {
    return destinations.values().stream().filter(each -> each.link != null).map(each -> each.route);
  }

  /** Where to subscribe. A member always uses its gateway, which may have a stale copy. */
  @Nullable Link upstream(String datacenter) {
    if (!state.serving) {
      return state.gatewayLinks.stream().findFirst().orElse(null);
    }
    Destination destination = destinations.get(datacenter);
    return destination == null ? null : destination.link;
  }

  // Choosing.

  void onRoute(Link link, Route route) {
    String name = route.datacenter();
    boolean usable = isUsable(route);
    // The pool shares what it knows of unreachable datacenters, too.
    if (!destinations.containsKey(name) && !((usable || link.inPool) && add(route))) {
      return;
    }
    if (usable) {
      link.received.put(name, route);
    } else {
      link.received.remove(name);
    }
    choose(name, state.nowNanos - route.ageNanos());
  }

  private boolean isUsable(Route route) {
    return !route.isWithdrawn()
        && !route.passes(state.pool.localId())
        && (!state.serving || route.path().size() < WanLimits.HOPS)
        && !state.policy.expires(route.ageNanos())
        && !lacksItsPool(route);
  }

  /** A gateway that was restarted without seeds would remove the services of all its peers. */
  private boolean lacksItsPool(Route route) {
    Destination known = destinations.get(route.datacenter());
    return route.alone() && known != null && !known.route.alone() && known.route.members() > 1;
  }

  private boolean add(Route route) {
    if (destinations.size() >= WanLimits.DATACENTERS) {
      state.limitReached("ignoring further datacenters: the limit is " + WanLimits.DATACENTERS);
      return false;
    }
    Destination destination = new Destination(route);
    destination.lostNanos = state.nowNanos - route.ageNanos();
    destinations.put(route.datacenter(), destination);
    onChanged.run();
    return true;
  }

  /** A link has closed, or its round trip has changed. */
  void reconsider(Link link) {
    link.received.forEach((name, route) -> choose(name, link.heardNanos() - route.ageNanos()));
  }

  private void choose(String name, long contactNanos) {
    Destination destination = requireNonNull(destinations.get(name));
    Link before = destination.link;
    Link best = best(name, before);
    Route route = best == null ? destination.route : extended(best, name);
    if (Objects.equals(best, before) && route.equals(destination.route)) {
      return;
    }
    if (state.serving && (best == null || before == null)) {
      state.out.info(
          "datacenter "
              + name
              + (best == null ? " is unreachable; its instances are stale" : " is reachable"));
    }
    destination.link = best;
    destination.route = route;
    destination.lostNanos = contactNanos;
    onChanged.run();
  }

  /**
   * The route with the fewest datacenters, then the fewest hops; among equals the current one. A
   * gateway that sees only a small part of its pool comes last, because it exports only that part.
   * So does one whose catalog is not current.
   */
  private @Nullable Link best(String name, @Nullable Link current) {
    List<Link> links =
        state.gatewayLinks.stream().filter(link -> link.received.containsKey(name)).toList();
    int members = links.stream().mapToInt(link -> received(link, name).members()).max().orElse(0);
    return links.stream()
        .min(
            Comparator.<Link, Boolean>comparing(link -> received(link, name).isStale())
                .thenComparing(link -> received(link, name).members() <= members / 2)
                .thenComparingInt(link -> via(received(link, name)).size())
                .thenComparingInt(link -> received(link, name).path().size())
                .thenComparing(link -> !link.equals(current))
                .thenComparingLong(
                    link -> link.distanceNanos() + received(link, name).roundTripNanos()))
        .orElse(null);
  }

  /** The datacenters between the local one and the end of a route. */
  List<String> via(Route route) {
    List<String> via = new ArrayList<>();
    for (Hop hop : route.path()) {
      String name = hop.datacenter();
      if (!name.equals(state.pool.datacenter())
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

  private Route extended(Link link, String name) {
    Route route = received(link, name);
    List<Hop> path = Stream.concat(Stream.of(localHop()), route.path().stream()).toList();
    return new Route(
        name,
        path,
        route.roundTripNanos() + link.distanceNanos(),
        route.members(),
        route.gateways(),
        route.ageNanos(),
        route.alone());
  }

  private Hop localHop() {
    return new Hop(state.pool.localId(), state.pool.datacenter());
  }

  /** Removes an unreachable datacenter, if it is known. */
  void remove(String name) {
    Destination removed = destinations.remove(name);
    if (removed != null) {
      state.gatewayLinks.forEach(link -> forget(link, removed));
      state.memberLinks.forEach(link -> forget(link, removed));
      onChanged.run();
    }
  }

  private void forget(Link link, Destination destination) {
    Route last = link.announced.remove(destination.route.datacenter());
    if (last != null && !last.isWithdrawn()) {
      link.send(last.withdrawn(state.since(destination.lostNanos)));
    }
  }

  // Announcing.

  /**
   * Sends the routes that a peer needs immediately.
   *
   * @param heartbeat also sends one route whose figures have changed. So the traffic of a link does
   *     not grow with the joins and leaves in all other datacenters
   */
  void announce(Link link, boolean heartbeat) {
    if (!state.serving || !link.takesRoutes()) {
      return;
    }
    List<Route> minor = new ArrayList<>();
    for (Route route : routesFor(link)) {
      Route last = link.announced.get(route.datacenter());
      if (last == null || isUrgent(link, last, route)) {
        send(link, route);
      } else if (!route.isWithdrawn() && !route.equals(last)) {
        minor.add(route);
      }
    }
    if (heartbeat && !minor.isEmpty()) {
      send(link, minor.get(state.random.nextInt(minor.size())));
    }
    if (link.inPool && state.knowsDatacenters && !link.hasAllRoutes) {
      link.hasAllRoutes = true;
      link.send(new EndOfRoutes());
    }
  }

  private List<Route> routesFor(Link link) {
    List<Route> routes = new ArrayList<>();
    if (!link.inPool) {
      LanPool pool = state.pool;
      routes.add(
          new Route(
              pool.datacenter(),
              List.of(localHop()),
              0,
              pool.members(),
              pool.gateways(),
              exports.ageNanos(),
              state.alone));
    }
    for (Destination each : destinations.values()) {
      routes.add(
          each.link == null ? each.route.withdrawn(state.since(each.lostNanos)) : each.route);
    }
    return routes;
  }

  private static boolean isUrgent(Link link, Route last, Route route) {
    if (last.isWithdrawn() != route.isWithdrawn()
        || last.isStale() != route.isStale()
        || last.alone() != route.alone()
        || differMuch(last.roundTripNanos(), route.roundTripNanos())) {
      return true;
    }
    return link.peer().serving()
        && (!last.path().equals(route.path())
            || !last.gateways().equals(route.gateways())
            || differMuch(last.members(), route.members()));
  }

  private static boolean differMuch(long one, long other) {
    return Math.abs(one - other) > Math.max(one, other) / 4;
  }

  private static void send(Link link, Route route) {
    link.announced.put(route.datacenter(), route);
    link.send(route);
  }
}
