package io.paceline.common.internal.collect;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A persistent sorted map. Each update returns a new map that shares all but a few small arrays
 * with the original. Updates and lookups (by key or index) take O(log n) time, and each entry uses
 * about 12 bytes. Immutable and thread-safe.
 *
 * <p>This is a B+ tree in which each node stores its subtree size. Sparse nodes are not merged; a
 * node is removed only when it becomes empty. The height stays logarithmic in the number of
 * insertions [1].
 *
 * <p>[1] S. Sen, R. Tarjan, "Deletion Without Rebalancing in Multiway Search Trees", ISAAC 2009.
 */
public final class SortedTree<K extends Comparable<K>, V> {
  private static final int MAX_WIDTH = 32;
  private static final Object[] NOTHING = {};
  private static final Node EMPTY = new Node(true, NOTHING, NOTHING, 0);

  private final Node root;

  private SortedTree(Node root) {
    this.root = root;
  }

  /** Returns an empty map. */
  public static <K extends Comparable<K>, V> SortedTree<K, V> empty() {
    return new SortedTree<>(EMPTY);
  }

  /**
   * Builds a map from values that are already sorted by key, with no duplicate keys. Takes constant
   * time when passed the {@link #values()} view of another tree with the same keys.
   */
  @SuppressWarnings("ReferenceEquality") // unchanged parts are the same objects
  public static <K extends Comparable<K>, V> SortedTree<K, V> of(
      Collection<V> values, Function<V, K> key) {
    if (values instanceof Values<?, ?> view && view.part == Function.identity()) {
      return new SortedTree<>(view.root);
    }
    if (values.size() <= MAX_WIDTH) {
      Object[] keys = new Object[values.size()];
      int at = 0;
      for (V value : values) {
        keys[at++] = key.apply(value);
      }
      return new SortedTree<>(Node.of(true, keys, values.toArray()));
    }
    SortedTree<K, V> tree = empty();
    for (V value : values) {
      tree = tree.with(key.apply(value), value);
    }
    return tree;
  }

  /**
   * Like {@link List#copyOf}, but returns a large tree's values view without copying it. Small
   * trees are still copied, because a plain list is more compact and faster to read.
   */
  public static <V> List<V> immutable(Collection<V> values) {
    return values instanceof Values<?, V> view && !view.root.leaf ? view : List.copyOf(values);
  }

  /**
   * Returns the differences between two sorted collections, in sort order. Takes O(log n) time per
   * difference if both come from versions of the same tree; otherwise it scans both in full.
   *
   * @param unchanged tests two elements that have the same position in the order
   * @param difference called with the old and new elements, either of which is null if absent
   */
  public static <T, R> List<R> differences(
      Collection<T> before,
      Collection<T> after,
      Comparator<? super T> order,
      BiPredicate<T, T> unchanged,
      BiFunction<@Nullable T, @Nullable T, R> difference) {
    List<T> old = immutable(before);
    List<T> current = immutable(after);
    List<R> differences = new ArrayList<>();
    int o = 0;
    int c = 0;
    while (o < old.size() || c < current.size()) {
      int sign =
          o == old.size()
              ? 1
              : c == current.size() ? -1 : compare(old.get(o), current.get(c), order);
      if (sign < 0) {
        differences.add(difference.apply(old.get(o++), null));
      } else if (sign > 0) {
        differences.add(difference.apply(null, current.get(c++)));
      } else if (!unchanged.test(old.get(o), current.get(c))) {
        differences.add(difference.apply(old.get(o++), current.get(c++)));
      } else {
        int equal = Math.max(1, shared(old, o, current, c));
        o += equal;
        c += equal;
      }
    }
    return differences;
  }

  /**
   * Compares two elements, skipping the comparator in the common case where they are the same
   * object.
   */
  @SuppressWarnings("ReferenceEquality") // unchanged parts are the same objects
  private static <T> int compare(T a, T b, Comparator<? super T> order) {
    return a == b ? 0 : order.compare(a, b);
  }

  /**
   * Returns the size of the shared subtree that starts at the given position in each list, or 0 if
   * there is none.
   */
  @SuppressWarnings("ReferenceEquality") // unchanged parts are the same objects
  private static int shared(List<?> first, int firstAt, List<?> second, int secondAt) {
    if (!(first instanceof Values<?, ?> one
        && second instanceof Values<?, ?> other
        && one.part == other.part)) {
      return 0;
    }
    Node a = one.root.startingAt(firstAt);
    Node b = other.root.startingAt(secondAt);
    while (a != null && b != null && a != b) {
      if (a.size >= b.size) {
        a = a.leaf ? null : a.child(0);
      } else {
        b = b.leaf ? null : b.child(0);
      }
    }
    return a == null || b == null ? 0 : a.size;
  }

  /** Returns the number of entries. */
  public int size() {
    return root.size;
  }

  /** Returns the value for a key. Does not allocate. */
  @SuppressWarnings("unchecked") // leaves hold only values
  public @Nullable V get(K key) {
    Node node = root;
    while (!node.leaf) {
      node = node.child(node.childFor(key));
    }
    int at = Arrays.binarySearch(node.keys, key);
    return at < 0 ? null : (V) node.items[at];
  }

  /** Returns a copy of this map with the given entry added or replaced. */
  public SortedTree<K, V> with(K key, V value) {
    Node[] parts = root.with(key, value).splitIfWide();
    return new SortedTree<>(parts.length == 1 ? parts[0] : Node.of(false, firstKeys(parts), parts));
  }

  /** Returns a copy of this map without the given key, or this map if the key is absent. */
  public SortedTree<K, V> without(K key) {
    if (get(key) == null) {
      return this;
    }
    Node rest = root.without(key);
    while (!rest.leaf && rest.items.length == 1) {
      rest = rest.child(0);
    }
    return new SortedTree<>(rest);
  }

  /** Returns an immutable view of the values in key order. Takes constant time. */
  public List<V> values() {
    return values(Function.identity());
  }

  /** Like {@link #values()}, but applies a projection to each value. */
  public <P> List<P> values(Function<V, P> part) {
    return new Values<>(root, part);
  }

  /** Returns the values whose keys range from {@code from}, inclusive, to {@code to}, exclusive. */
  public List<V> range(K from, K to) {
    return values().subList(root.countBelow(from), root.countBelow(to));
  }

  /**
   * Returns up to {@code count} distinct values that match the filter, chosen uniformly at random.
   * Uses a partial Fisher-Yates shuffle that tracks only the swapped positions.
   */
  public List<V> random(RandomGenerator random, int count, Predicate<V> filter) {
    return random(random, count, filter, size());
  }

  /**
   * Returns up to {@code count} random values that match the filter, examining at most {@code
   * maxDraws} values.
   */
  public List<V> random(RandomGenerator random, int count, Predicate<V> filter, int maxDraws) {
    List<V> values = values();
    List<V> chosen = new ArrayList<>(Math.min(count, size()));
    Map<Integer, Integer> swapped = new HashMap<>();
    for (int i = 0; i < Math.min(maxDraws, size()) && chosen.size() < count; i++) {
      int drawn = i + random.nextInt(size() - i);
      V value = values.get(swapped.getOrDefault(drawn, drawn));
      swapped.put(drawn, swapped.getOrDefault(i, i));
      if (filter.test(value)) {
        chosen.add(value);
      }
    }
    return chosen;
  }

  private static Object[] firstKeys(Node[] nodes) {
    Object[] keys = new Object[nodes.length];
    for (int i = 0; i < nodes.length; i++) {
      keys[i] = nodes[i].keys[0];
    }
    return keys;
  }

  /** A tree node. Leaves hold keys and values; inner nodes hold children and their first keys. */
  private static final class Node {
    final boolean leaf;
    final Object[] keys;
    final Object[] items;
    final int size;

    Node(boolean leaf, Object[] keys, Object[] items, int size) {
      this.leaf = leaf;
      this.keys = keys;
      this.items = items;
      this.size = size;
    }

    static Node of(boolean leaf, Object[] keys, Object[] items) {
      int size = leaf ? items.length : 0;
      for (int i = 0; !leaf && i < items.length; i++) {
        size += ((Node) items[i]).size;
      }
      return new Node(leaf, keys, items, size);
    }

    Node child(int index) {
      return (Node) items[index];
    }

    int childFor(Object key) {
      int at = Arrays.binarySearch(keys, key);
      return at >= 0 ? at : Math.max(0, -at - 2);
    }

    int countBelow(Object key) {
      if (leaf) {
        int at = Arrays.binarySearch(keys, key);
        return at < 0 ? -at - 1 : at;
      }
      int at = childFor(key);
      int count = child(at).countBelow(key);
      for (int i = 0; i < at; i++) {
        count += child(i).size;
      }
      return count;
    }

    /** Returns the largest subtree that starts at the given position, or null if there is none. */
    @Nullable Node startingAt(int position) {
      if (position == 0 || leaf) {
        return position == 0 ? this : null;
      }
      int at = 0;
      int rest = position;
      while (rest >= child(at).size) {
        rest -= child(at++).size;
      }
      return child(at).startingAt(rest);
    }

    Node with(Object key, Object value) {
      if (!leaf) {
        int at = childFor(key);
        return withChildren(at, child(at).with(key, value).splitIfWide());
      }
      int at = Arrays.binarySearch(keys, key);
      return spliced(
          at < 0 ? -at - 1 : at, at < 0 ? 0 : 1, new Object[] {key}, new Object[] {value});
    }

    /** Returns a copy without the key, which must be present. */
    Node without(Object key) {
      int at = childFor(key);
      return leaf || child(at).size == 1
          ? spliced(at, 1, NOTHING, NOTHING)
          : withChildren(at, child(at).without(key));
    }

    Node[] splitIfWide() {
      int width = items.length;
      return width <= MAX_WIDTH
          ? new Node[] {this}
          : new Node[] {range(0, width / 2), range(width / 2, width)};
    }

    private Node range(int from, int to) {
      return of(leaf, Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(items, from, to));
    }

    private Node withChildren(int replaced, Node... children) {
      return spliced(replaced, 1, firstKeys(children), children);
    }

    private Node spliced(int at, int removed, Object[] newKeys, Object[] newItems) {
      return of(leaf, splice(keys, at, removed, newKeys), splice(items, at, removed, newItems));
    }

    @SuppressWarnings("ReferenceEquality") // unchanged parts are the same objects
    private static Object[] splice(Object[] old, int at, int removed, Object[] inserted) {
      if (removed == 1 && inserted.length == 1 && old[at] == inserted[0]) {
        // Reuse the array if nothing changed, which is usually the case for keys.
        return old;
      }
      Object[] copy = Arrays.copyOf(old, old.length - removed + inserted.length);
      System.arraycopy(inserted, 0, copy, at, inserted.length);
      System.arraycopy(old, at + removed, copy, at + inserted.length, old.length - at - removed);
      return copy;
    }
  }

  /** A leaf together with the tree-wide index of its first value. */
  private record Cursor(Node leaf, int first) {}

  private static final class Values<V, P> extends AbstractList<P> implements RandomAccess {
    private final Node root;
    private final Function<V, P> part;

    /** The last leaf visited, cached for iteration. Races are benign: any cursor is valid. */
    private @Nullable Cursor last;

    Values(Node root, Function<V, P> part) {
      this.root = root;
      this.part = part;
    }

    @Override
    public int size() {
      return root.size;
    }

    @Override
    @SuppressWarnings("unchecked") // leaves hold only values
    public P get(int index) {
      Cursor cursor = last;
      if (cursor == null || index < cursor.first || index >= cursor.first + cursor.leaf.size) {
        cursor = descendTo(Objects.checkIndex(index, root.size));
        last = cursor;
      }
      return part.apply((V) cursor.leaf.items[index - cursor.first]);
    }

    /**
     * Compares the lists element by element, skipping shared subtrees. This must be fast because
     * caches call it on every read.
     */
    @Override
    public boolean equals(@Nullable Object other) {
      if (!(other instanceof Values<?, ?> that)) {
        return super.equals(other);
      }
      boolean equal = size() == that.size();
      for (int i = 0; equal && i < size(); i += Math.max(1, shared(this, i, that, i))) {
        equal = Objects.equals(get(i), that.get(i));
      }
      return equal;
    }

    @Override
    public int hashCode() {
      return super.hashCode();
    }

    private Cursor descendTo(int index) {
      Node node = root;
      int first = 0;
      while (!node.leaf) {
        int at = 0;
        while (first + node.child(at).size <= index) {
          first += node.child(at++).size;
        }
        node = node.child(at);
      }
      return new Cursor(node, first);
    }
  }
}
