package io.paceline.catalog.internal.snapshot;

import static java.util.Objects.requireNonNullElse;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.common.internal.collect.AsciiTrie;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.common.internal.validation.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Builds successive snapshots from incremental changes. Each snapshot shares unchanged data with
 * the previous one, so an unchanged service keeps the same {@link ServiceView} object. Applying a
 * change takes O(log n) time, as does finding it with {@link Difference}.
 *
 * <p>Snapshots are marked as current unless the source sets a different {@link #freshness}.
 *
 * <p>The builder is not thread-safe, but its snapshots are.
 */
public final class SnapshotBuilder {
  /** Identifies an instance and determines its position in a view. */
  private record EntryKey(String node, String id) implements Comparable<EntryKey> {
    @Override
    public int compareTo(EntryKey other) {
      int byNode = node.compareTo(other.node);
      return byNode != 0 ? byNode : id.compareTo(other.id);
    }

    static EntryKey of(ServiceEntry entry) {
      return new EntryKey(entry.node().name(), entry.instance().id());
    }
  }

  /**
   * The changes to one service since the last snapshot. An empty value means that the instance was
   * removed.
   */
  private static final class Pending {
    final String service;
    final TreeMap<EntryKey, Optional<ServiceEntry>> changes = new TreeMap<>();
    boolean replaced;

    Pending(String service) {
      this.service = service;
    }
  }

  private final Map<String, Pending> pending = new TreeMap<>(Names.ORDER);
  private PersistentSnapshot last = PersistentSnapshot.EMPTY;
  private AsciiTrie<NodeEntry> nodes = AsciiTrie.empty();
  private Freshness freshness = Freshness.CURRENT;
  private AsciiTrie<Freshness> exceptions = AsciiTrie.empty();
  private Optional<String> problem = Optional.empty();

  /**
   * Sets the freshness of the catalog and its services. Changing it rebuilds every view, which
   * takes O(n) time.
   */
  public void freshness(Freshness value) {
    freshness = value;
  }

  /** Overrides one service's freshness, for sources that watch services individually. */
  public void freshness(String service, Freshness value) {
    if (!value.equals(exceptions.get(service))) {
      exceptions = exceptions.with(service, value);
      pending(service);
    }
  }

  /** Removes a service's freshness override. */
  public void resetFreshness(String service) {
    exceptions = exceptions.without(service);
    pending(service);
  }

  /** Sets the {@linkplain CatalogSnapshot#problem problem}, which changes no view. */
  public void problem(Optional<String> value) {
    problem = value;
  }

  /** Returns the node with this name, reflecting all changes made so far. */
  public Optional<NodeEntry> node(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  /** Adds or updates a node. The caller must update the entries that refer to it. */
  public void putNode(NodeEntry node) {
    NodeEntry before = nodes.get(node.name());
    if (before == null || !before.equals(node)) {
      nodes = nodes.with(node.name(), node);
    }
  }

  /** Removes a node. The caller must remove the entries that refer to it. */
  public void removeNode(String name) {
    nodes = nodes.without(name);
  }

  /** Adds or updates an instance, identified by its service, node and id. */
  public void put(ServiceEntry entry) {
    pending(entry.instance().service()).changes.put(EntryKey.of(entry), Optional.of(entry));
  }

  /** Removes an instance, if present. */
  public void remove(String service, String node, String id) {
    pending(service).changes.put(new EntryKey(node, id), Optional.empty());
  }

  /** Replaces all instances of a service; the entries may be in any order. */
  public void replace(String service, List<ServiceEntry> entries) {
    Pending fresh = new Pending(service);
    fresh.replaced = true;
    entries.forEach(entry -> fresh.changes.put(EntryKey.of(entry), Optional.of(entry)));
    pending.put(service, fresh);
  }

  /**
   * Returns the state after all changes so far. If nothing has changed, the previous snapshot is
   * returned.
   */
  public CatalogSnapshot snapshot() {
    AsciiTrie<ServiceView> services = last.services;
    boolean freshnessChanged = !freshness.equals(last.freshness);
    if (freshnessChanged) {
      services.values().forEach(view -> pending(view.service()));
    }
    AsciiTrie<ServiceView> unknown = last.unknown;
    for (Pending change : pending.values()) {
      String name = change.service;
      services = apply(services, change);
      Freshness exception = exceptions.get(name);
      unknown =
          exception == null || exception.isCurrent() || services.get(name) != null
              ? unknown.without(name)
              : unknown.with(name, ServiceView.of(name, List.of(), exception));
    }
    pending.clear();
    if (freshnessChanged
        || services != last.services
        || nodes != last.nodes
        || exceptions != last.exceptions
        || !problem.equals(last.problem)) {
      last =
          new PersistentSnapshot(
              last.version() + 1, services, unknown, nodes, freshness, exceptions, problem);
    }
    return last;
  }

  /** Returns a snapshot's services with the given view added or replaced. */
  public static List<ServiceView> servicesWith(CatalogSnapshot snapshot, ServiceView view) {
    Function<ServiceView, String> key = service -> Names.lowerCase(service.service());
    return SortedTree.of(snapshot.services(), key).with(key.apply(view), view).values();
  }

  /** Returns a summary of a snapshot, including the instance count for each service. */
  public static String describe(CatalogSnapshot snapshot) {
    List<String> services =
        snapshot.services().stream()
            .map(view -> view.service() + "=" + view.entries().size())
            .toList();
    return "CatalogSnapshot{version=%s, freshness=%s, nodes=%s, services=%s}"
        .formatted(snapshot.version(), snapshot.freshness(), snapshot.nodes().size(), services);
  }

  /** Returns the instances on a node, ordered by service. This costs one search per service. */
  public static List<ServiceEntry> instancesAt(CatalogSnapshot snapshot, String node) {
    return instancesAt(snapshot.services(), node);
  }

  /** Returns the instances of these services on a node. */
  public static List<ServiceEntry> instancesAt(Collection<ServiceView> services, String node) {
    List<ServiceEntry> found = new ArrayList<>();
    for (ServiceView view : services) {
      List<ServiceEntry> entries = view.entries();
      int at = firstNotBefore(entries, node);
      while (at < entries.size() && entries.get(at).node().name().equals(node)) {
        found.add(entries.get(at++));
      }
    }
    return Collections.unmodifiableList(found);
  }

  /** Returns where a node's instances begin, by binary search. */
  private static int firstNotBefore(List<ServiceEntry> entries, String node) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries.get(middle).node().name().compareTo(node) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Pending pending(String service) {
    return pending.computeIfAbsent(service, Pending::new);
  }

  private AsciiTrie<ServiceView> apply(AsciiTrie<ServiceView> services, Pending change) {
    ServiceView before = services.get(change.service);
    List<ServiceEntry> old = before == null ? List.of() : before.entries();
    if (change.replaced) {
      old.forEach(entry -> change.changes.putIfAbsent(EntryKey.of(entry), Optional.empty()));
    }
    SortedTree<EntryKey, ServiceEntry> unchanged = SortedTree.of(old, EntryKey::of);
    SortedTree<EntryKey, ServiceEntry> entries = changed(unchanged, change);
    Freshness now = requireNonNullElse(exceptions.get(change.service), freshness);
    if (entries == unchanged) {
      return before == null || before.freshness().equals(now)
          ? services
          : services.with(before.service(), before.withFreshness(now));
    }
    if (entries.size() == 0) {
      return services.without(change.service);
    }
    String service = entries.values().getFirst().instance().service();
    return services.with(service, ServiceView.of(service, entries.values(), now));
  }

  /**
   * Applies the pending changes to a service's entries. Unchanged entries keep their identity so
   * that readers can compare them by reference.
   */
  private static SortedTree<EntryKey, ServiceEntry> changed(
      SortedTree<EntryKey, ServiceEntry> old, Pending change) {
    SortedTree<EntryKey, ServiceEntry> entries = old;
    for (Map.Entry<EntryKey, Optional<ServiceEntry>> update : change.changes.entrySet()) {
      ServiceEntry after = update.getValue().orElse(null);
      if (after == null) {
        entries = entries.without(update.getKey());
      } else if (!after.equals(old.get(update.getKey()))) {
        entries = entries.with(update.getKey(), after);
      }
    }
    return entries;
  }

  /** A snapshot that shares unchanged data with its predecessor. */
  private static final class PersistentSnapshot implements CatalogSnapshot {
    static final PersistentSnapshot EMPTY =
        new PersistentSnapshot(
            0,
            AsciiTrie.empty(),
            AsciiTrie.empty(),
            AsciiTrie.empty(),
            Freshness.CURRENT,
            AsciiTrie.empty(),
            Optional.empty());

    private final long version;
    private final AsciiTrie<ServiceView> services;
    private final AsciiTrie<ServiceView> unknown;
    private final AsciiTrie<NodeEntry> nodes;
    private final Freshness freshness;
    private final AsciiTrie<Freshness> exceptions;
    private final Optional<String> problem;

    PersistentSnapshot(
        long version,
        AsciiTrie<ServiceView> services,
        AsciiTrie<ServiceView> unknown,
        AsciiTrie<NodeEntry> nodes,
        Freshness freshness,
        AsciiTrie<Freshness> exceptions,
        Optional<String> problem) {
      this.version = version;
      this.services = services;
      this.unknown = unknown;
      this.nodes = nodes;
      this.freshness = freshness;
      this.exceptions = exceptions;
      this.problem = problem;
    }

    @Override
    public Optional<String> problem() {
      return problem;
    }

    @Override
    public Freshness freshness() {
      return freshness;
    }

    @Override
    public long version() {
      return version;
    }

    @Override
    public ServiceView service(String name) {
      ServiceView view = services.get(name);
      return view != null
          ? view
          : ServiceView.of(name, List.of(), requireNonNullElse(exceptions.get(name), freshness));
    }

    @Override
    public Collection<ServiceView> services() {
      return services.values();
    }

    @Override
    public Collection<ServiceView> unknownServices() {
      return unknown.values();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return Optional.ofNullable(nodes.get(name));
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return nodes.values();
    }

    @Override
    public String toString() {
      return describe(this);
    }
  }
}
