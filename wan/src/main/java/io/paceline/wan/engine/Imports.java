package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Route;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The remote datacenters as the local member shows them, each with the imported services. */
final class Imports {
  /** The limit on the total number of service names kept for unlinked datacenters. */
  private static final int UNLINKED_NAMES_MAX = 10_000;

  private record Shown(
      String name,
      ImportedCatalog.Snapshot catalog,
      boolean allowsFailover,
      Duration roundTrip,
      int members,
      List<String> gateways,
      List<String> via)
      implements RemoteDatacenter {

    @Override
    public Freshness freshness() {
      return catalog.contact();
    }

    @Override
    public boolean mayHave(String service) {
      return catalog.mayHave(service);
    }

    @Override
    public String toString() {
      return "datacenter " + name + " (" + freshness() + ")";
    }
  }

  private final WanState state;
  private final Routes routes;
  private final Topics topics;
  private final Map<String, ImportedCatalog> catalogs = new TreeMap<>();
  private final Set<String> wanted = new HashSet<>(); // looked up only
  private List<RemoteDatacenter> shown = List.of();
  private boolean changed;

  Imports(WanState state, Routes routes, Topics topics) {
    this.state = state;
    this.routes = routes;
    this.topics = topics;
  }

  void select(String service, boolean isWanted) {
    if (isWanted ? wanted.add(service) : wanted.remove(service)) {
      catalogs.values().forEach(catalog -> catalog.onWanted(service));
      invalidate();
    }
  }

  /** Ends all subscriptions, so that they start again under a new name of the local datacenter. */
  void reset() {
    catalogs.values().forEach(ImportedCatalog::close);
    catalogs.clear();
  }

  void invalidate() {
    changed = true;
  }

  void onTick() {
    catalogs.values().forEach(ImportedCatalog::onTick);
    invalidate();
  }

  /** Subscribes and unsubscribes as the datacenters and services require, and shows the result. */
  void refresh() {
    if (!changed) {
      return;
    }
    List<Destination> linked = routes.linked();
    List<String> known = linked.stream().map(Destination::name).toList();
    for (String name : List.copyOf(catalogs.keySet())) {
      if (!known.contains(name)) {
        requireNonNull(catalogs.remove(name)).close();
      }
    }
    List<RemoteDatacenter> next =
        linked.stream().map(this::show).sorted(state.policy.comparator()).toList();
    shown = next.equals(shown) ? shown : next;
    changed = false;
  }

  private RemoteDatacenter show(Destination destination) {
    Route route = destination.route;
    return new Shown(
        route.datacenter(),
        catalog(route.datacenter()).refresh(freshnessOf(destination)),
        state.policy.allows(route.datacenter()),
        Duration.ofNanos(route.roundTripNanos()),
        route.pool().members(),
        route.pool().gateways().stream().map(Gateway::name).toList(),
        routes.via(route));
  }

  private Freshness freshnessOf(Destination destination) {
    Route route = destination.route;
    if (destination.link != null && route.ageNanos() <= Route.PARTIAL) {
      return Freshness.CURRENT;
    }
    String name = "datacenter " + route.datacenter();
    if (destination.link != null) {
      return Cause.UNAVAILABLE.stale(
          state.nowNanos - route.ageNanos(), name + " has no current catalog at its gateways");
    }
    return state.policy.expires(state.since(destination.lostNanos))
        ? Cause.UNAVAILABLE.unknown(name + " is unreachable; if it is gone, set --wan-unlink")
        : Cause.UNAVAILABLE.stale(destination.lostNanos, name + " is unreachable");
  }

  List<RemoteDatacenter> datacenters() {
    return shown;
  }

  /**
   * Returns the names that each datacenter exports, to be stored. They are also kept after a
   * separation, because the datacenter may be cut off when it is linked again.
   */
  Map<String, Set<String>> directories() {
    Map<String, Set<String>> directories = new TreeMap<>();
    routes
        .linked()
        .forEach(each -> directories.put(each.name(), catalog(each.name()).exportedNames()));
    int room = UNLINKED_NAMES_MAX;
    for (Destination each : routes.destinations().values()) {
      Set<String> names = state.storedDirectories.getOrDefault(each.name(), Set.of());
      if (!directories.containsKey(each.name()) && !each.hasTombstone() && names.size() <= room) {
        directories.put(each.name(), names);
        room -= names.size();
      }
    }
    return directories;
  }

  Map<String, Duration> lag() {
    Map<String, Duration> lag = new TreeMap<>();
    for (Destination each : routes.linked()) {
      long nanos =
          each.isReachable()
              ? each.route.ageNanos() + each.route.roundTripNanos() / 2
              : state.since(each.lostNanos);
      lag.put(each.name(), Duration.ofNanos(Math.max(nanos, catalog(each.name()).ageNanos())));
    }
    return Collections.unmodifiableMap(lag);
  }

  private ImportedCatalog catalog(String name) {
    return catalogs.computeIfAbsent(
        name, key -> new ImportedCatalog(state, topics, name, wanted, this::invalidate));
  }
}
