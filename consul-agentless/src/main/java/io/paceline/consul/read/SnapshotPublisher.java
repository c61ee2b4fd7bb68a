package io.paceline.consul.read;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.CatalogSource;
import io.paceline.catalog.source.MemorySource;
import io.paceline.consul.read.CatalogPart.Result;
import io.paceline.validation.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Turns the results of the queries into snapshots. Names are in lower case. Thread-safe. */
public final class SnapshotPublisher {
  private static final Freshness NOT_FOLLOWED =
      Cause.NOT_LOADED.unknown("not yet read from Consul");

  private final MemorySource published = new MemorySource();
  private final SnapshotBuilder builder = new SnapshotBuilder();

  private List<Result> shown = List.of();
  private Map<String, List<ServiceEntry>> services = Map.of();
  private Set<String> withOwnFreshness = Set.of();
  private @Nullable OwnInstances own;
  private Freshness source = NOT_FOLLOWED;
  private boolean filtered;

  public SnapshotPublisher() {
    builder.freshness(NOT_FOLLOWED);
    publish();
  }

  MemorySource published() {
    return published;
  }

  public CatalogSnapshot current() {
    return published.snapshot();
  }

  /** Shows the services that have a query each. Any other is unknown. */
  synchronized void show(Map<String, QueryFollower.State> queries, Freshness source) {
    Map<String, Freshness> freshness = new HashMap<>();
    List<Result> results = new ArrayList<>();
    new TreeMap<>(queries)
        .forEach(
            (name, state) -> {
              freshness.put(name, state.freshness());
              Optional.ofNullable(state.result()).ifPresent(results::add);
            });
    Freshness all = freshness.remove(CatalogSource.ALL);
    builder.freshness(all == null ? NOT_FOLLOWED : all);
    this.source = source;
    this.filtered = false;
    update(results, freshness);
  }

  /** Shows everything. */
  synchronized void showAll(Result all, Freshness freshness, Freshness source) {
    builder.freshness(freshness);
    this.source = source;
    this.filtered = all.headers().filteredByAcls();
    update(List.of(all), Map.of());
  }

  /** Applies the instances of this process to all results, until it is called with null. */
  public synchronized void overlay(@Nullable OwnInstances now) {
    OwnInstances before = own;
    own = now;
    Collection<String> changed =
        before == null || now == null ? services.keySet() : now.changedSince(before);
    changed.forEach(service -> showService(Names.lowerCase(service)));
    if (before == null || now == null || !before.address().equals(now.address())) {
      replaceNodes(shown);
    }
    publish();
  }

  private void update(List<Result> results, Map<String, Freshness> freshness) {
    withOwnFreshness.stream()
        .filter(name -> !freshness.containsKey(name))
        .forEach(builder::resetFreshness);
    withOwnFreshness = freshness.keySet();
    freshness.forEach(builder::freshness);
    if (!results.equals(shown)) {
      replaceServices(results);
      replaceNodes(results);
    }
    shown = results;
    publish();
  }

  private void replaceServices(List<Result> results) {
    Map<String, List<ServiceEntry>> before = services;
    services =
        results.stream()
            .flatMap(result -> result.entries().stream())
            .collect(groupingBy(entry -> Names.lowerCase(entry.instance().service())));
    before.keySet().stream().filter(name -> !services.containsKey(name)).forEach(this::showService);
    services.forEach(
        (name, entries) -> {
          if (!entries.equals(before.get(name))) {
            showService(name);
          }
        });
  }

  private void showService(String name) {
    List<ServiceEntry> entries = services.getOrDefault(name, List.of());
    builder.replace(
        name,
        own == null
            ? entries
            : entries.stream().map(own::update).flatMap(Optional::stream).toList());
  }

  private void replaceNodes(List<Result> results) {
    List<NodeEntry> nodes = results.stream().flatMap(result -> result.nodes().stream()).toList();
    Set<String> names = nodes.stream().map(NodeEntry::name).collect(toSet());
    current().nodes().stream()
        .map(NodeEntry::name)
        .filter(name -> !names.contains(name))
        .forEach(builder::removeNode);
    for (NodeEntry node : nodes) {
      builder.putNode(own == null ? node : own.update(node));
    }
  }

  /** Publishes only if something changed, so that listeners are not woken needlessly. */
  private void publish() {
    long version = current().version();
    CatalogSnapshot built = builder.snapshot();
    if (!current().equals(new Snapshot(version, built, source, filtered))) {
      published.publish(new Snapshot(version + 1, built, source, filtered));
    }
  }

  /**
   * What was read, and how far it can be trusted.
   *
   * @param filtered whether ACLs have shortened the lists, so that they deny no service
   */
  private record Snapshot(
      long version, CatalogSnapshot read, Freshness sourceFreshness, boolean filtered)
      implements CatalogSnapshot {
    @Override
    public Freshness freshness() {
      return read.freshness();
    }

    @Override
    public Freshness nodeFreshness(String name) {
      return freshness().isUnknown() && node(name).isPresent() ? sourceFreshness : freshness();
    }

    @Override
    public ServiceView service(String name) {
      ServiceView view = read.service(name);
      return filtered && view.isEmpty() ? view.withFreshness(BlockingQuery.DENIED) : view;
    }

    @Override
    public Collection<ServiceView> services() {
      return read.services();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return read.unknownServices();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return read.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return read.nodes();
    }
  }
}
