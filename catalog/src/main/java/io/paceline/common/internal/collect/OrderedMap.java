package io.paceline.common.internal.collect;

import static java.util.stream.Collectors.toMap;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map that preserves insertion order. Unlike {@link Map#copyOf}, it iterates in the
 * same order in every JVM run. Unlike an unmodifiable view, it never needs a defensive copy: {@code
 * copyOf} returns the same instance, so thousands of members can share one tag map. Thread-safe.
 */
public final class OrderedMap<K, V> extends AbstractMap<K, V> {
  /** Maps up to this size are searched linearly; larger ones use a hash table. */
  public static final int MAX_LINEAR_SEARCH_SIZE = 16;

  private static final OrderedMap<?, ?> EMPTY = new OrderedMap<>(List.of());

  private final Entry<K, V>[] entries;

  /**
   * The hash index, or null for small maps. Most maps are small, and an index would double their
   * memory use.
   */
  private final @Nullable Map<K, Entry<K, V>> index;

  @SuppressWarnings("unchecked") // the array holds only the list's elements
  private OrderedMap(List<Entry<K, V>> list) {
    entries = (Entry<K, V>[]) list.toArray(new Entry<?, ?>[0]);
    index =
        list.size() > MAX_LINEAR_SEARCH_SIZE
            ? list.stream().collect(toMap(Entry::getKey, e -> e))
            : null;
  }

  /** Returns an immutable copy in the map's iteration order. */
  @SuppressWarnings("unchecked") // an immutable map can safely be widened
  public static <K, V> OrderedMap<K, V> copyOf(Map<? extends K, ? extends V> map) {
    if (map instanceof OrderedMap) {
      return (OrderedMap<K, V>) map;
    }
    if (map.isEmpty()) {
      return (OrderedMap<K, V>) EMPTY;
    }
    List<Entry<K, V>> copy = new ArrayList<>(map.size());
    map.forEach((key, value) -> copy.add(new SimpleImmutableEntry<>(key, value)));
    return new OrderedMap<>(copy);
  }

  /** Returns a copy with interned entries. The function must return an equal, immutable entry. */
  public OrderedMap<K, V> withSharedEntries(UnaryOperator<Entry<K, V>> share) {
    return isEmpty() ? this : new OrderedMap<>(Arrays.stream(entries).map(share).toList());
  }

  @Override
  public @Nullable V get(@Nullable Object key) {
    Entry<K, V> entry = find(key);
    return entry == null ? null : entry.getValue();
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return find(key) != null;
  }

  private @Nullable Entry<K, V> find(@Nullable Object key) {
    if (index != null) {
      return index.get(key);
    }
    for (Entry<K, V> entry : entries) {
      if (Objects.equals(key, entry.getKey())) {
        return entry;
      }
    }
    return null;
  }

  @Override
  public int size() {
    return entries.length;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return Arrays.asList(entries).iterator();
      }

      @Override
      public int size() {
        return entries.length;
      }
    };
  }
}
