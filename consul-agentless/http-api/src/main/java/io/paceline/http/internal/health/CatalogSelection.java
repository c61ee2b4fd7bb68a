package io.paceline.http.internal.health;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.common.internal.validation.Names;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects a few instances or nodes of a large catalog, by looking only at those that differ from
 * the last snapshot that it was given. Snapshots may come in any order. Thread-safe.
 *
 * @param <S> what the snapshot lists: services or nodes
 * @param <T> what is selected from that list
 */
final class CatalogSelection<S, T> {
  private final BiFunction<Collection<S>, Collection<S>, Stream<Difference<T>>> differences;
  private final Predicate<T> isWanted;

  // Guarded by this.
  private final Set<T> selected;
  private Collection<S> last = List.of();

  private CatalogSelection(
      BiFunction<Collection<S>, Collection<S>, Stream<Difference<T>>> differences,
      Comparator<T> order,
      Predicate<T> isWanted) {
    this.differences = differences;
    this.selected = new TreeSet<>(order);
    this.isWanted = isWanted;
  }

  static CatalogSelection<ServiceView, ServiceEntry> ofInstances(Predicate<ServiceEntry> isWanted) {
    return new CatalogSelection<>(
        Difference::ofInstances,
        Comparator.comparing((ServiceEntry entry) -> entry.instance().service(), Names.ORDER)
            .thenComparing(ServiceView.ORDER),
        isWanted);
  }

  static CatalogSelection<NodeEntry, NodeEntry> ofNodes(Predicate<NodeEntry> isWanted) {
    return new CatalogSelection<>(
        (before, after) -> Difference.ofNodes(before, after).stream(),
        Comparator.comparing(NodeEntry::name, Names.ORDER),
        isWanted);
  }

  /** Returns the wanted entries in the catalog's order. It costs O(log n) for each change. */
  synchronized List<T> in(Collection<S> listed) {
    differences.apply(last, listed).forEach(this::apply);
    last = listed;
    return List.copyOf(selected);
  }

  private void apply(Difference<T> change) {
    selected.remove(change.latest());
    if (change.after() != null && isWanted.test(change.after())) {
      selected.add(change.after());
    }
  }
}
