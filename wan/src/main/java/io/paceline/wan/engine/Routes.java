package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.EndOfRoutes;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Route;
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
 * Chooses the link over which each remote datacenter is reached. It is a path-vector protocol like
 * BGP (RFC 4271): each gateway announces its best routes, and ignores those that already pass
 * through it.
 */
final class Routes {
  private final WanState state;
  private final Exports exports;
  private final Runnable onChanged;
  private final Map<String, Destination> destinations = new TreeMap<>();

  /**
   * Creates the table. {@code onChanged} runs when a datacenter is added or removed, or gets
   * another route.
   */
  Routes(WanState state, Exports exports, Runnable onChanged) {
    this.state = state;
    this.exports = exports;
    this.onChanged = onChanged;
  }

  Map<String, Destination> destinations() {
    return Collections.unmodifiableMap(destinations);
  }

  /** Returns the route to the local datacenter. */
  Route local() {
    LanPool pool = state.pool;
    return new Route(
        pool.datacenter(),
        List.of(localHop()),
        0,
        exports.ageNanos(),
        false,
        new PoolInfo(state.poolId, pool.members(), pool.gateways(), state.alone, state.linkConfig));
  }

  /** Returns whether a route leads to a pool that claims a name which another pool owns. */
  boolean isRival(Route route) {
    Destination known = destinations.get(route.datacenter());
    return known != null && known.rejects(route.pool());
  }

  /** Returns the datacenters that have not left, and are not unlinked. */
  List<Destination> linked() {
    return destinations.values().stream()
        .filter(each -> !each.hasEnded() && !isUnlinked(each.route))
        .toList();
  }

  /** Returns whether the local datacenter refuses this one, or the other way round. */
  boolean isUnlinked(Route route) {
    return state.pool.unlinked().contains(route.datacenter())
        || route.pool().links().unlinked().contains(state.pool.datacenter());
  }

  /**
   * Returns the link on which to subscribe to a datacenter. A member always uses its gateway, which
   * may have a stale copy.
   */
  @Nullable Link upstream(String datacenter) {
    if (!state.serving) {
      return state.gatewayLinks.stream().findFirst().orElse(null);
    }
    Destination destination = destinations.get(datacenter);
    return destination == null ? null : destination.link;
  }

  // Remembering.

  /** Adds the datacenters of an earlier run. */
  void restore(List<Route> routes) {
    routes.stream()
        .filter(route -> !route.datacenter().equals(state.pool.datacenter()))
        .forEach(this::add);
  }

  /** Returns the datacenters for the next run, without the values that change often. */
  List<Route> remembered() {
    return destinations.values().stream().map(Routes::remembered).toList();
  }

  private static Route remembered(Destination destination) {
    PoolInfo pool = destination.route.pool();
    return new Route(
        destination.name(),
        List.of(),
        0,
        WanLimits.AGE_NANOS,
        destination.hasEnded(),
        pool.with(Math.min(pool.members(), 2), pool.gateways()),
        destination.isSeparated());
  }

  /**
   * Tells a member's new gateway which datacenters the member knows, because the gateway may have
   * been restarted.
   */
  void remind(Link gateway) {
    destinations.values().forEach(each -> gateway.send(each.withdrawn()));
  }

  // Choosing.

  void onRoute(Link link, Route route) {
    String name = route.datacenter();
    link.withdrawals.remove(name);
    boolean accepted = !state.serving || !isRival(route) || settleRivalry(link, route);
    boolean usable = accepted && isUsable(route);
    boolean worthKnowing = usable || (route.isWithdrawn() && !route.separated()) || link.inPool;
    if (accepted
        && route.isWithdrawn()
        && link.peer().serving()
        && link.withdrawals.size() < WanLimits.DATACENTERS) {
      link.withdrawals.put(name, route);
    }
    if (!destinations.containsKey(name) && !(worthKnowing && add(route))) {
      return;
    }
    if (usable) {
      link.received.put(name, route);
    } else {
      link.received.remove(name);
    }
    choose(name, state.nowNanos - route.ageNanos());
    if (accepted && route.isWithdrawn()) {
      onWithdrawn(link, destination(name), route);
    }
  }

  /**
   * Handles what a peer remembers of a datacenter that it cannot reach. A member copies the
   * separations of its gateway. A gateway takes only the configuration from a separation, because
   * it may be the peer that was split off. It decides for itself in {@link #onTick} (rule X8).
   */
  private void onWithdrawn(Link link, Destination destination, Route route) {
    boolean hadEnded = destination.hasEnded();
    boolean credible = !route.separated() && (!route.ended() || mayEnd(link, destination, route));
    boolean changed = credible && destination.onWithdrawn(route);
    changed |= destination.adoptNewerConfig(route.pool());
    boolean outdated = route.pool().links().version() < destination.route.pool().links().version();
    if (!outdated && !state.serving) {
      destination.separated = route.separated() && !destination.isReachable();
    } else if (!outdated && changed && !route.ended()) {
      destination.separated = false; // The peer knew more, so the gateway decides again.
    }
    if (state.serving && !hadEnded && destination.hasEnded()) {
      state.out.info("datacenter " + destination.name() + " has left, or was unlinked");
    }
    if (changed || hadEnded != destination.hasEnded()) {
      onChanged.run();
    }
  }

  /**
   * Returns whether a peer may end a datacenter for all others. A peer that is being unlinked may
   * not. Its withdrawal may be the first sign of the unlink.
   */
  private boolean mayEnd(Link link, Destination destination, Route withdrawal) {
    String peer = link.peer().datacenter();
    if (link.inPool || peer.equals(destination.name())) {
      return true;
    }
    boolean direct = destination.isReachable() && via(destination.route).isEmpty();
    JoinGraph graph = joinGraph();
    graph.unlink(destination.name(), withdrawal.pool().links().unlinked());
    return !direct && graph.mayConnect(state.pool.datacenter(), peer);
  }

  /**
   * Returns whether a rival's route wins. It does only if the two gateways of this pool have
   * accepted different pools at the same moment. They then agree on the older one.
   */
  private boolean settleRivalry(Link link, Route route) {
    if (route.isWithdrawn()) {
      return false;
    }
    state.problem(
        "ignoring a route from " + link.peer().name() + ": " + conflict(route.datacenter()));
    Destination known = destination(route.datacenter());
    boolean wins =
        link.inPool && known.isReachable() && route.pool().id() < known.route.pool().id();
    if (wins) {
      state.gatewayLinks.forEach(each -> each.received.remove(route.datacenter()));
    }
    return wins;
  }

  static String conflict(String datacenter) {
    return "two separate pools have the datacenter name \""
        + datacenter
        + "\"; rename one of them, or join them into one pool";
  }

  boolean isUsable(Route route) {
    Destination known = destinations.get(route.datacenter());
    return !route.isWithdrawn()
        && !route.passes(state.pool.localId())
        && (!state.serving || route.path().size() < WanLimits.HOPS)
        && !state.policy.expires(route.ageNanos())
        && (known == null || !known.isOnlyPart(route.pool()));
  }

  private Destination destination(String name) {
    return requireNonNull(destinations.get(name));
  }

  private boolean add(Route route) {
    if (destinations.size() >= WanLimits.DATACENTERS) {
      if (route.ended()) {
        return false;
      }
      destinations.values().stream()
          .filter(Destination::hasEnded)
          .findFirst()
          .ifPresent(ended -> remove(ended.name()));
    }
    if (destinations.size() >= WanLimits.DATACENTERS) {
      state.limitReached("ignoring further datacenters: the limit is " + WanLimits.DATACENTERS);
      return false;
    }
    destinations.put(route.datacenter(), new Destination(state, route));
    onChanged.run();
    return true;
  }

  /** Chooses the routes again after a link has closed, or its round trip has changed. */
  void reconsider(Link link) {
    link.received.forEach((name, route) -> choose(name, link.heardNanos() - route.ageNanos()));
  }

  private void choose(String name, long contactNanos) {
    Destination destination = destination(name);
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
    destination.follow(best, route, contactNanos);
    onChanged.run();
  }

  /**
   * Returns the link of the best route: the one with the fewest datacenters, and then the fewest
   * hops. In a tie, the current route stays. A gateway that sees only a small part of its pool
   * comes last, because it exports only that part. So does one whose catalog is not current.
   */
  private @Nullable Link best(String name, @Nullable Link current) {
    List<Link> links =
        state.gatewayLinks.stream().filter(link -> link.received.containsKey(name)).toList();
    int members =
        links.stream().mapToInt(link -> received(link, name).pool().members()).max().orElse(0);
    return links.stream()
        .min(
            Comparator.<Link, Boolean>comparing(link -> received(link, name).isStale())
                .thenComparing(link -> received(link, name).pool().members() <= members / 2)
                .thenComparingInt(link -> via(received(link, name)).size())
                .thenComparingInt(link -> received(link, name).path().size())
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
        route.ageNanos(),
        false,
        route.pool().with(route.pool().members(), destination(name).gatewaysAfter(route)));
  }

  private Hop localHop() {
    return new Hop(state.pool.localId(), state.pool.datacenter());
  }

  // Unlinking.

  /**
   * Handles a hello, which is all that a gateway hears from a datacenter that it no longer links
   * to.
   */
  void onHello(Route self) {
    Destination known = destinations.get(self.datacenter());
    if (known != null && !known.isReachable() && !known.isOnlyPart(self.pool())) {
      known.route =
          known.route.with(self.pool().with(self.pool().members(), known.gatewaysAfter(self)));
    }
  }

  /** Returns the graph of where the join addresses of all known datacenters lead. */
  JoinGraph joinGraph() {
    JoinGraph graph = new JoinGraph();
    graph.add(
        state.pool.datacenter(),
        withNewNames(state.linkConfig.joined()),
        state.linkConfig.unlinked());
    destinations.forEach(
        (name, each) ->
            graph.add(name, withNewNames(each.joined()), each.route.pool().links().unlinked()));
    return graph;
  }

  /**
   * Adds the new names of renamed pools, because a join address leads to a pool whatever its name.
   */
  private List<String> withNewNames(List<String> joined) {
    Stream<String> newNames =
        joined.stream()
            .flatMap(name -> Stream.ofNullable(destinations.get(name)))
            .filter(target -> !target.isReachable())
            .flatMap(target -> namesOfPool(target.route.pool().id()));
    return Stream.concat(joined.stream(), newNames).distinct().toList();
  }

  private Stream<String> namesOfPool(long id) {
    return Stream.concat(Stream.of(local()), destinations.values().stream().map(each -> each.route))
        .filter(route -> route.pool().id() == id)
        .map(Route::datacenter);
  }

  /** Decides which of the unreachable datacenters are expected back. */
  void onTick() {
    for (Destination each : destinations.values()) {
      // A withdrawal may have arrived while the datacenter was still reachable.
      for (Route withdrawal : withdrawalsOf(each)) {
        if (each.adoptNewerConfig(withdrawal.pool())) {
          onChanged.run();
        }
      }
      each.noteUnlinked(isUnlinked(each.route));
    }
    for (Destination each : destinations.values()) {
      if (state.serving && each.isSeparated()) {
        relinkIfExpected(each);
      } else if (state.serving && !each.isReachable() && !each.hasEnded()) {
        endIfNotExpected(each);
      }
    }
  }

  private List<Route> withdrawalsOf(Destination destination) {
    return state.gatewayLinks.stream()
        .flatMap(link -> Stream.ofNullable(link.withdrawals.get(destination.name())))
        .toList();
  }

  /**
   * Lifts a separation whose cause is gone. A local join address must lead to the datacenter, or
   * another gateway must still be waiting for it. Otherwise it may have shut down in the meantime.
   */
  private void relinkIfExpected(Destination lost) {
    boolean expected =
        state.linkConfig.joined().contains(lost.name())
            || withdrawalsOf(lost).stream().anyMatch(route -> !route.ended());
    if (expected
        && !isUnlinked(lost.route)
        && joinGraph().mayConnect(state.pool.datacenter(), lost.name())) {
      state.out.info("datacenter " + lost.name() + " is linked again, but is unreachable");
      lost.separated = false;
      onChanged.run();
    }
  }

  private void endIfNotExpected(Destination lost) {
    boolean informed = state.knowsDatacenters && !state.alone;
    if (lost.isJustUnlinked()) {
      // By unlinking an unreachable datacenter, the operator declares that it was destroyed.
      boolean declared = state.pool.unlinked().contains(lost.name());
      end(lost, /* onlyHere= */ !declared, "it is unlinked");
    } else if (destinations.values().stream().anyMatch(lost::isRenamedTo)) {
      end(lost, /* onlyHere= */ false, "its pool has another name now");
    } else if (informed && !joinGraph().mayConnect(state.pool.datacenter(), lost.name())) {
      end(lost, /* onlyHere= */ true, "no join address connects it any more");
    }
  }

  private void end(Destination lost, boolean onlyHere, String reason) {
    state.out.info("forgetting datacenter " + lost.name() + ": " + reason);
    lost.end(onlyHere);
    onChanged.run();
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
      link.send(destination.withdrawn());
    }
  }

  // Announcing.

  /**
   * Sends the routes that a peer needs immediately.
   *
   * @param heartbeat also sends one route with a minor change. Sending only one means that the
   *     traffic of a link does not grow with the joins and leaves in all other datacenters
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
      routes.add(local());
    }
    destinations.values().forEach(each -> routes.add(each.announced()));
    return routes;
  }

  private static boolean isUrgent(Link link, Route last, Route route) {
    if (last.isWithdrawn() != route.isWithdrawn()
        || last.isStale() != route.isStale()
        || (last.ageNanos() == Route.PARTIAL) != (route.ageNanos() == Route.PARTIAL)
        || last.ended() != route.ended()
        || last.separated() != route.separated()
        || !last.pool().links().equals(route.pool().links())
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

  private static void send(Link link, Route route) {
    link.announced.put(route.datacenter(), route);
    link.send(route);
  }
}
