package io.paceline.dns;

import io.paceline.catalog.snapshot.Difference;
import io.paceline.collect.SortedTree;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds elements of a catalog by the beginning of a key. It is built at the first lookup, and later
 * lookups apply only what has changed. Thread-safe; two threads may apply the same changes.
 *
 * @param <S> the snapshot's nodes or services
 * @param <T> the indexed elements
 */
final class PrefixIndex<S, T> {
  private record Version<S, T>(Collection<S> source, SortedTree<String, T> tree) {}

  private final BiFunction<Collection<S>, Collection<S>, List<Difference<T>>> differences;
  private final Function<T, String> key;
  private volatile Version<S, T> last = new Version<>(List.of(), SortedTree.empty());

  /**
   * @param key distinct for each element; empty for one that is not indexed
   */
  PrefixIndex(
      BiFunction<Collection<S>, Collection<S>, List<Difference<T>>> differences,
      Function<T, String> key) {
    this.differences = differences;
    this.key = key;
  }

  /** The elements of a source whose key has this prefix, ordered by key. */
  @SuppressWarnings("ReferenceEquality") // an equal source merely has no differences
  List<T> find(Collection<S> source, String prefix) {
    Version<S, T> version = last;
    if (version.source != source) {
      version =
          new Version<>(source, apply(differences.apply(version.source, source), version.tree));
      last = version;
    }
    return version.tree.range(prefix, prefix + Character.MAX_VALUE);
  }

  /** Removes first: a catalog with another collation may report an element as added and removed. */
  private SortedTree<String, T> apply(List<Difference<T>> changes, SortedTree<String, T> old) {
    SortedTree<String, T> tree = old;
    for (Difference<T> change : changes) {
      tree = change.before() == null ? tree : tree.without(key.apply(change.before()));
    }
    for (Difference<T> change : changes) {
      String added = change.after() == null ? "" : key.apply(change.after());
      tree = added.isEmpty() ? tree : tree.with(added, change.latest());
    }
    return tree;
  }
}
