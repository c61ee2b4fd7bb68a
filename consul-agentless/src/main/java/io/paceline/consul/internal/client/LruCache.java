package io.paceline.consul.internal.client;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A map with a maximum total weight, which evicts the least recently used entries. It stands in for
 * Caffeine in code that runs inside applications, because Spring Boot changes its cache manager if
 * it finds Caffeine (ADR 21). Thread-safe.
 */
public final class LruCache<K, V> {
  private record Weighed<V>(V value, int weight) {}

  private final Map<K, Weighed<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final long weightMax;
  private final ToIntBiFunction<K, V> weigher;
  private long weight;

  /** Creates an empty cache. */
  public LruCache(long weightMax, ToIntBiFunction<K, V> weigher) {
    this.weightMax = weightMax;
    this.weigher = weigher;
  }

  /** Returns the key's value, if any, and marks it as the most recently used. */
  public synchronized @Nullable V get(K key) {
    Weighed<V> entry = entries.get(key);
    return entry == null ? null : entry.value;
  }

  /** Replaces the key's value. A value that exceeds the limit on its own is not stored. */
  public synchronized void put(K key, V value) {
    remove(key);
    Weighed<V> entry = new Weighed<>(value, weigher.applyAsInt(key, value));
    if (entry.weight > weightMax) {
      return;
    }
    entries.put(key, entry);
    weight += entry.weight;
    for (Iterator<Weighed<V>> eldest = entries.values().iterator(); weight > weightMax; ) {
      weight -= eldest.next().weight;
      eldest.remove();
    }
  }

  /** Removes the values of all matching keys. */
  public synchronized void removeIf(Predicate<K> matches) {
    entries.keySet().stream().filter(matches).toList().forEach(this::remove);
  }

  /** Removes the key's value, if any. */
  public synchronized void remove(K key) {
    Weighed<V> removed = entries.remove(key);
    weight -= removed == null ? 0 : removed.weight;
  }
}
