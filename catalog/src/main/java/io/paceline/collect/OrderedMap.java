package io.paceline.collect;

import static java.util.stream.Collectors.toMap;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in insertion order. The order of {@link Map#copyOf} differs between JVM runs,
 * and an unmodifiable view would need a defensive copy at each use. Copying this map returns the
 * same object, so thousands of members can share their tags. Thread-safe.
 */
public final class OrderedMap<K, V> extends AbstractMap<K, V> {
  private static final OrderedMap<?, ?> EMPTY = new OrderedMap<>(Map.of());

  private static final int SCANNED_MAX = 8;

  private final List<Entry<K, V>> entries;

  /** Absent for a small map: most instances have one, and a hash table would double its size. */
  private final @Nullable Map<K, Entry<K, V>> index;

  private OrderedMap(Map<? extends K, ? extends V> map) {
    List<Entry<K, V>> copy = new ArrayList<>(map.size());
    map.forEach((key, value) -> copy.add(new SimpleImmutableEntry<>(key, value)));
    entries = List.copyOf(copy);
    index = copy.size() > SCANNED_MAX ? copy.stream().collect(toMap(Entry::getKey, e -> e)) : null;
  }

  /** An immutable copy in the map's iteration order. */
  @SuppressWarnings("unchecked") // an immutable map can safely be widened
  public static <K, V> OrderedMap<K, V> copyOf(Map<? extends K, ? extends V> map) {
    if (map instanceof OrderedMap) {
      return (OrderedMap<K, V>) map;
    }
    return map.isEmpty() ? (OrderedMap<K, V>) EMPTY : new OrderedMap<>(map);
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
    for (int i = 0; i < entries.size(); i++) {
      if (Objects.equals(key, entries.get(i).getKey())) {
        return entries.get(i);
      }
    }
    return null;
  }

  @Override
  public int size() {
    return entries.size();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return entries.iterator();
      }

      @Override
      public int size() {
        return entries.size();
      }
    };
  }
}
