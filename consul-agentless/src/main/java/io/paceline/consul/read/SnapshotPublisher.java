package io.paceline.consul.read;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.watch.CatalogWatches;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines the results of several followers into one catalog. A node is visible as long as Consul
 * has an instance on it. Thread-safe.
 */
public final class SnapshotPublisher {
  private final CatalogWatches watches = new CatalogWatches();
  private final SnapshotBuilder builder = new SnapshotBuilder();
  private final Map<String, List<ServiceEntry>> services =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, Integer> instancesOfNode = new HashMap<>();

  private boolean whole;
  private @Nullable OwnInstances own;

  public CatalogWatches watches() {
    return watches;
  }

  public CatalogSnapshot current() {
    return watches.snapshot();
  }

  /** As {@link #publish(String, List)}, unless their follower has been closed meanwhile. */
  synchronized void publish(String service, List<ServiceEntry> entries, BooleanSupplier wanted) {
    if (wanted.getAsBoolean()) {
      publish(service, entries);
    }
  }

  /** These are all instances of the service now. Ignored after {@link #publishAll}. */
  public synchronized void publish(String service, List<ServiceEntry> entries) {
    if (!whole) {
      replace(service, entries);
      watches.publish(builder.snapshot());
    }
  }

  /** These are all instances of all services now. */
  synchronized void publishAll(List<ServiceEntry> entries) {
    whole = true;
    Map<String, List<ServiceEntry>> byService = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (ServiceEntry entry : entries) {
      byService.computeIfAbsent(entry.instance().service(), name -> new ArrayList<>()).add(entry);
    }
    services.keySet().forEach(name -> byService.putIfAbsent(name, List.of()));
    byService.forEach(this::replace);
    watches.publish(builder.snapshot());
  }

  /** Applies the instances of this process to all results, until it is called with null. */
  public synchronized void overlay(@Nullable OwnInstances now) {
    OwnInstances before = own;
    own = now;
    Collection<String> changed =
        before == null || now == null ? services.keySet() : now.changedSince(before);
    changed.forEach(this::show);
    CatalogSnapshot next = builder.snapshot();
    if (next.version() != current().version()) { // the mirror would wake itself indefinitely
      watches.publish(next);
    }
  }

  private void replace(String service, List<ServiceEntry> entries) {
    List<ServiceEntry> before = services.getOrDefault(service, List.of());
    if (before.equals(entries)) {
      return;
    }
    entries.forEach(entry -> count(entry.node(), 1));
    before.forEach(entry -> count(entry.node(), -1));
    if (entries.isEmpty()) {
      services.remove(service);
    } else {
      services.put(service, entries);
    }
    show(service);
  }

  private void show(String service) {
    List<ServiceEntry> entries = services.getOrDefault(service, List.of());
    builder.replace(
        service,
        own == null
            ? entries
            : entries.stream().map(own::update).flatMap(Optional::stream).toList());
  }

  private void count(NodeEntry node, int change) {
    int instances = instancesOfNode.merge(node.name(), change, Integer::sum);
    if (instances == 0) {
      instancesOfNode.remove(node.name());
      builder.removeNode(node.name());
    } else if (change > 0) {
      builder.putNode(node);
    }
  }
}
