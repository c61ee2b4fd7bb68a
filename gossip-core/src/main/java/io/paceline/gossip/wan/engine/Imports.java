package io.paceline.gossip.wan.engine;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.wan.engine.WanMessage.Gateway;
import io.paceline.gossip.wan.engine.WanMessage.Route;
import io.paceline.gossip.wan.limits.WanLimits;
import io.paceline.gossip.wan.limits.WanNames;
import io.paceline.gossip.wire.WireFormatException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
    known.forEach(name -> catalogs.computeIfAbsent(name, ImportedCatalog::new));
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

  /** What the local member imports from one datacenter, decoded into a catalog. */
  private final class ImportedCatalog {
    /**
     * Services that stay subscribed after the directory has dropped them. A new subscription could
     * get an older copy than the last one has seen.
     */
    private static final int UNLISTED_MAX = 1_024;

    private final String datacenter;
    private final Map<String, Topic> imported = new LinkedHashMap<>();
    private final SnapshotBuilder builder = new SnapshotBuilder();

    /** The service and id of the shown instances, by node. A node is shown while it has one. */
    private final Map<String, Set<List<String>>> shownByNode = new HashMap<>(); // looked up only

    private List<String> wanted = List.of();
    private boolean directoryChanged;

    ImportedCatalog(String datacenter) {
      this.datacenter = datacenter;
    }

    /** Subscribes to exactly these services. The directory stands for all that it lists. */
    void select(List<String> services) {
      if (services.equals(wanted) && !directoryChanged) {
        return;
      }
      wanted = services;
      Set<String> names = new LinkedHashSet<>(services);
      Topic directory = names.contains(TopicName.DIRECTORY) ? add(TopicName.DIRECTORY) : null;
      if (directory != null) {
        directory.entries.values().keySet().stream()
            .filter(WanNames::isValid)
            .map(WanNames::fold)
            .forEach(names::add);
        if (imported.size() <= names.size() + UNLISTED_MAX) {
          names.addAll(imported.keySet());
        }
      }
      imported.values().stream()
          .filter(topic -> !names.contains(topic.name.service()))
          .toList()
          .forEach(this::remove);
      names.forEach(this::add);
      directoryChanged = false;
    }

    private @Nullable Topic add(String service) {
      Topic topic = topics.open(new TopicName(datacenter, service));
      if (topic != null && imported.putIfAbsent(service, topic) == null) {
        topic.importer = changes -> show(topic.name, changes);
        show(topic.name, topic.entries.values());
        topics.route(topic);
      }
      return topic;
    }

    private void remove(Topic topic) {
      imported.remove(topic.name.service());
      show(topic.name, topic.entries.changesTo(Map.of()));
      topic.importer = null;
      topics.release(topic);
    }

    private void show(TopicName topic, Map<String, Bytes> changes) {
      if (topic.isDirectory()) {
        directoryChanged |= !changes.isEmpty();
      } else {
        changes.forEach(
            (key, value) -> {
              if (value.isEmpty() || !put(topic, key, value)) {
                hide(topic.service(), EntryCodec.node(key), EntryCodec.id(key));
              }
            });
      }
      invalidate();
    }

    private boolean put(TopicName topic, String key, Bytes value) {
      try {
        ServiceEntry entry = EntryCodec.decode(topic, key, value);
        builder.put(entry);
        builder.putNode(entry.node());
        shownByNode
            .computeIfAbsent(entry.node().name(), node -> new HashSet<>())
            .add(List.of(topic.service(), entry.instance().id()));
        return true;
      } catch (WireFormatException e) {
        state.problem(
            "ignoring an instance of %s from %s: %s"
                .formatted(topic.service(), datacenter, e.getMessage()));
        return false;
      }
    }

    private void hide(String service, String node, String id) {
      builder.remove(service, node, id);
      Set<List<String>> instances = shownByNode.get(node);
      if (instances != null && instances.remove(List.of(service, id)) && instances.isEmpty()) {
        shownByNode.remove(node);
        builder.removeNode(node);
      }
    }

    boolean isSettled(String service) {
      if (service.equals(TopicName.DIRECTORY)) {
        return imported.values().stream().allMatch(Topic::isSettled);
      }
      Topic topic = imported.get(service);
      return topic == null || topic.isSettled();
    }

    /** The age of the oldest copy; 0 while all changes arrive. */
    long ageNanos() {
      long age = 0;
      for (Topic topic : imported.values()) {
        age = Math.max(age, topic.ageNanos());
      }
      return age;
    }

    CatalogSnapshot snapshot() {
      return builder.snapshot();
    }
  }
}
