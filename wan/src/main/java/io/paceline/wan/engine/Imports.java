package io.paceline.wan.engine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The local member's view of the remote datacenters and their imported services. */
final class Imports {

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
    public Map<String, List<String>> directory() {
      return catalog.tagsByService();
    }

    @Override
    public Freshness directoryFreshness() {
      return catalog.ofDirectory();
    }

    @Override
    public String toString() {
      return "datacenter " + name + " (" + freshness() + ")";
    }
  }

  private final EngineClock clock;
  private final LocalMember local;
  private final Routes routes;
  private final Topics topics;

  /**
   * Directories restored from disk. Each is kept here until its datacenter appears in the
   * datacenter list.
   */
  private final Map<String, Copy> restored;

  private final Map<String, ImportedCatalog> catalogs = new TreeMap<>();
  private final Set<String> wanted = new TreeSet<>();
  private boolean scanning;
  private List<RemoteDatacenter> shown = List.of();
  private boolean changed;

  Imports(EngineClock clock, LocalMember local, Routes routes, Topics topics, WanMemory memory) {
    this.clock = clock;
    this.local = local;
    this.routes = routes;
    this.topics = topics;
    this.restored = new TreeMap<>(memory.directories);
  }

  void select(String service, boolean isWanted) {
    if (isWanted ? wanted.add(service) : wanted.remove(service)) {
      catalogs.values().forEach(catalog -> catalog.onWanted(service));
    }
  }

  void scan(boolean isWanted) {
    scanning = isWanted && !local.config().importsAll();
    invalidate();
  }

  /** Cancels all subscriptions so that they are recreated under the local datacenter's new name. */
  void reset() {
    catalogs.values().forEach(ImportedCatalog::close);
    catalogs.clear();
  }

  void invalidate() {
    changed = true;
  }

  void review() {
    catalogs.values().forEach(ImportedCatalog::review);
    invalidate();
  }

  /**
   * Updates the subscriptions for the current datacenters and services, and publishes the result.
   */
  void refresh() {
    if (!changed) {
      return;
    }
    for (String name : List.copyOf(catalogs.keySet())) {
      if (!local.pool().lists(name)) {
        requireNonNull(catalogs.remove(name)).close();
      }
    }
    List<RemoteDatacenter> next =
        routes.destinations().stream().map(this::show).sorted(local.policy().comparator()).toList();
    shown = next.equals(shown) ? shown : next;
    changed = false;
  }

  private RemoteDatacenter show(Destination destination) {
    return new Shown(
        destination.name(),
        catalogs.computeIfAbsent(destination.name(), name -> open(destination)).refresh(scanning),
        local.policy().allows(destination.name()),
        Duration.ofNanos(destination.roundTripNanos()),
        destination.pool().map(PoolInfo::members).orElse(0),
        destination.gateways().stream().map(Gateway::name).toList(),
        destination.route().map(routes::via).orElse(List.of()));
  }

  private ImportedCatalog open(Destination destination) {
    Copy stored = requireNonNullElse(restored.remove(destination.name()), Copy.EMPTY);
    Predicate<String> isWanted = local.config().importsAll() ? any -> true : wanted::contains;
    return new ImportedCatalog(
        clock, local, topics, destination, stored, isWanted, this::invalidate);
  }

  List<RemoteDatacenter> datacenters() {
    return shown;
  }

  /** Returns one property of each datacenter's imports, keyed by datacenter name. */
  <T> Map<String, T> byDatacenter(Function<ImportedCatalog, T> property) {
    Map<String, T> values = new TreeMap<>();
    catalogs.forEach((name, catalog) -> values.put(name, property.apply(catalog)));
    return Collections.unmodifiableMap(values);
  }
}
