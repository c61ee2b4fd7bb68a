package io.paceline.gossip.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.gossip.wan.engine.WanMessage.Gateway;
import io.paceline.gossip.wan.engine.WanMessage.Route;
import io.paceline.gossip.wan.limits.WanLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The remote datacenters as the local member shows them, each with the imported services. */
final class Imports {
  private record Shown(
      String name,
      CatalogSnapshot catalog,
      boolean isStale,
      Duration roundTrip,
      int members,
      List<String> gateways,
      List<String> via)
      implements RemoteDatacenter {}

  private final WanState state;
  private final Routes routes;
  private final Topics topics;
  private final Map<String, ImportedCatalog> catalogs = new TreeMap<>();
  private List<String> services = List.of();
  private List<RemoteDatacenter> shown = List.of();
  private boolean changed;

  Imports(WanState state, Routes routes, Topics topics) {
    this.state = state;
    this.routes = routes;
    this.topics = topics;
  }

  void select(Set<String> wanted) {
    if (!wanted.containsAll(services)) {
      shown = List.of(); // readers that cached the absence of an evicted name must import it again
    }
    services = List.copyOf(wanted);
    invalidate();
  }

  void invalidate() {
    changed = true;
  }

  /** Staleness can change with time alone. */
  void onTick() {
    changed |= shown.stream().anyMatch(each -> each.isStale() != isStale(each.name()));
  }

  /** Subscribes and unsubscribes as the datacenters and services require, and shows the result. */
  void refresh() {
    if (!changed) {
      return;
    }
    Set<String> known = routes.destinations().keySet();
    known.forEach(
        name ->
            catalogs.computeIfAbsent(
                name, key -> new ImportedCatalog(name, state, topics, this::invalidate)));
    catalogs.forEach(
        (name, catalog) -> catalog.select(known.contains(name) ? services : List.of()));
    catalogs.keySet().retainAll(known);
    List<RemoteDatacenter> next =
        known.stream().map(this::show).sorted(state.policy.comparator()).toList();
    shown = next.equals(shown) ? shown : next;
    changed = false;
  }

  private RemoteDatacenter show(String name) {
    Route route = destination(name).route;
    return new Shown(
        name,
        catalog(name).snapshot(),
        isStale(name),
        Duration.ofNanos(route.roundTripNanos()),
        route.members(),
        route.gateways().stream().map(Gateway::name).toList(),
        routes.via(route));
  }

  /** A change of route takes a round trip, and must not send clients to another datacenter. */
  private boolean isStale(String name) {
    Routes.Destination destination = destination(name);
    return destination.link == null
        || destination.route.isStale()
        || catalog(name).ageNanos() >= WanLimits.TIMEOUT_NANOS;
  }

  List<RemoteDatacenter> datacenters() {
    return shown;
  }

  boolean isSettled(String service) {
    return catalogs.values().stream().allMatch(catalog -> catalog.isSettled(service));
  }

  Map<String, Duration> lag() {
    Map<String, Duration> lag = new TreeMap<>();
    routes
        .destinations()
        .forEach(
            (name, each) -> {
              long nanos =
                  each.link == null
                      ? state.since(each.lostNanos)
                      : each.route.ageNanos() + each.route.roundTripNanos() / 2;
              lag.put(name, Duration.ofNanos(Math.max(nanos, catalog(name).ageNanos())));
            });
    return Collections.unmodifiableMap(lag);
  }

  private Routes.Destination destination(String name) {
    return requireNonNull(routes.destinations().get(name));
  }

  private ImportedCatalog catalog(String name) {
    return requireNonNull(catalogs.get(name));
  }
}
