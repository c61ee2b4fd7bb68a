package io.paceline.http.blocking;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map with a limit in bytes that evicts its least recently used entries. Thread-safe. */
final class BoundedMap<K, V> {
  private record Sized<V>(V value, int bytes) {}

  private final int bytesMax;

  // Guarded by this.
  private final Map<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  BoundedMap(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  synchronized @Nullable V get(K key) {
    Sized<V> entry = entries.get(key);
    return entry == null ? null : entry.value();
  }

  /** A value above the limit is not kept, and evicts no other. */
  synchronized void put(K key, V value, int size) {
    remove(key);
    if (size > bytesMax) {
      return;
    }
    entries.put(key, new Sized<>(value, size));
    bytes += size;
    for (Iterator<Sized<V>> eldest = entries.values().iterator();
        bytes > bytesMax;
        eldest.remove()) {
      bytes -= eldest.next().bytes();
    }
  }

  private void remove(K key) {
    Sized<V> entry = entries.remove(key);
    bytes -= entry == null ? 0 : entry.bytes();
  }
}
