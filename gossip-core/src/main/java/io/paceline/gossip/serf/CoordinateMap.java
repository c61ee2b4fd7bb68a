package io.paceline.gossip.serf;

import io.paceline.collect.SortedTree;
import io.paceline.gossip.message.Coordinate;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Coordinates, ordered by the names of their members. Persistent, so readers need no copy. */
final class CoordinateMap extends AbstractMap<String, Coordinate> {
  static final CoordinateMap EMPTY = new CoordinateMap(SortedTree.empty());

  private final SortedTree<String, Entry<String, Coordinate>> tree;

  private CoordinateMap(SortedTree<String, Entry<String, Coordinate>> tree) {
    this.tree = tree;
  }

  CoordinateMap with(String name, Coordinate coordinate) {
    return new CoordinateMap(tree.with(name, Map.entry(name, coordinate)));
  }

  CoordinateMap without(String name) {
    return new CoordinateMap(tree.without(name));
  }

  @Override
  public @Nullable Coordinate get(@Nullable Object key) {
    Entry<String, Coordinate> entry = key instanceof String name ? tree.get(name) : null;
    return entry == null ? null : entry.getValue();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Entry<String, Coordinate>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return tree.size();
      }

      @Override
      public Iterator<Entry<String, Coordinate>> iterator() {
        return tree.values().iterator();
      }
    };
  }
}
