package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.collect.SortedTree;
import io.paceline.common.internal.hash.StableHash;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A hash ring of the members that participate in crash watches. Each member watches its {@value
 * #WATCHERS} successors. Ordering by name hash separates members with similar names, which tend to
 * share a host and restart together. Immutable, so that simulated engines can share it.
 */
final class WatchRing {
  /**
   * The number of watchers per member. Only two crash reports are needed, so detection still works
   * if one watcher crashes along with the member.
   */
  static final int WATCHERS = 3;

  static final WatchRing EMPTY = new WatchRing(SortedTree.empty());

  private final SortedTree<Long, String> names;

  private WatchRing(SortedTree<Long, String> names) {
    this.names = names;
  }

  WatchRing with(String name) {
    return contains(name) ? this : new WatchRing(names.with(StableHash.of(name), name));
  }

  WatchRing without(String name) {
    return contains(name) ? new WatchRing(names.without(StableHash.of(name))) : this;
  }

  boolean contains(String name) {
    return name.equals(names.get(StableHash.of(name)));
  }

  /** Returns the members that the given member watches. */
  List<String> successors(String name) {
    return neighbors(name, position(name) + (contains(name) ? 1 : 0), 1);
  }

  /** Returns the members that watch the given member. */
  List<String> predecessors(String name) {
    return neighbors(name, position(name) - 1, -1);
  }

  /** Returns up to {@code count} distinct members, chosen at random. */
  List<String> random(RandomGenerator random, int count) {
    return names.random(random, count, _ -> true);
  }

  private int position(String name) {
    return names.range(Long.MIN_VALUE, StableHash.of(name)).size();
  }

  private List<String> neighbors(String name, int first, int step) {
    List<String> all = names.values();
    int count = Math.min(WATCHERS, all.size() - (contains(name) ? 1 : 0));
    List<String> found = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      found.add(all.get(Math.floorMod(first + i * step, all.size())));
    }
    return found;
  }
}
