package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.hash.StableHash;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.wan.config.WanLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The content of a topic: opaque values by key, with their digest and size. */
final class TopicContent {
  /** The key that is present while the origin may lack entries. No instance or service has it. */
  static final String INCOMPLETE = "";

  /** The value of a key that only has to exist: a name in a directory, or {@link #INCOMPLETE}. */
  static final Bytes PRESENT = Bytes.wrap(new byte[] {1});

  /** The approximate heap overhead of a map entry with its objects. */
  private static final int OVERHEAD_BYTES = 128;

  private final TopicName topic;
  private final Map<String, Bytes> values = new TreeMap<>();
  private long digest;
  private long heapBytes;

  TopicContent(TopicName topic) {
    this.topic = topic;
  }

  /** Returns the entries of a directory that lists the given services. */
  static Map<String, Bytes> directory(Set<String> services) {
    Map<String, Bytes> entries = new TreeMap<>();
    services.forEach(service -> entries.put(service, PRESENT));
    return entries;
  }

  /** Returns an upper bound for the size of an entry in a message. */
  static int bytes(String key, Bytes value) {
    return Bytes.utf8(key).size() + value.size() + OVERHEAD_BYTES;
  }

  /** Returns the heap that entries take at their origin, where they are not decoded. */
  static long bytes(Map<String, Bytes> entries) {
    return entries.entrySet().stream()
        .mapToLong(each -> bytes(each.getKey(), each.getValue()))
        .sum();
  }

  /** Returns the heap that the content takes, both here and decoded in an imported catalog. */
  long heapBytes() {
    return heapBytes;
  }

  /** Returns the heap that one entry takes, both here and decoded in an imported catalog. */
  long heapBytes(String key, Bytes value) {
    long encoded = 2 * HeapSize.of(key) + HeapSize.of(value) + OVERHEAD_BYTES;
    if (topic.isDirectory() || value.isEmpty()) {
      return encoded;
    }
    try {
      ServiceEntry entry = EntryCodec.decode(topic, key, value);
      return encoded + HeapSize.of(entry.instance()) + HeapSize.of(entry.node());
    } catch (WireFormatException e) {
      return encoded; // an importer ignores it
    }
  }

  /** Splits entries into parts that each fit into a message. There is always at least one part. */
  static List<Map<String, Bytes>> split(Map<String, Bytes> entries) {
    List<Map<String, Bytes>> parts = new ArrayList<>(List.of(new LinkedHashMap<>()));
    int room = WanLimits.ENTRY_BYTES;
    for (Map.Entry<String, Bytes> entry : entries.entrySet()) {
      int size = bytes(entry.getKey(), entry.getValue());
      if (size > room) {
        parts.add(new LinkedHashMap<>());
        room = WanLimits.ENTRY_BYTES;
      }
      room -= size;
      parts.get(parts.size() - 1).put(entry.getKey(), entry.getValue());
    }
    return parts;
  }

  Map<String, Bytes> values() {
    return Collections.unmodifiableMap(values);
  }

  long digest() {
    return digest;
  }

  /** Returns the changes that lead to this content. */
  Map<String, Bytes> changesTo(Map<String, Bytes> content) {
    Map<String, Bytes> changes = new LinkedHashMap<>(content);
    values.forEach(
        (key, value) -> {
          if (!changes.remove(key, value)) {
            changes.putIfAbsent(key, Bytes.EMPTY);
          }
        });
    return changes;
  }

  /** Sets the value of a key. An empty value removes the key. */
  void put(String key, Bytes value) {
    Bytes before = value.isEmpty() ? values.remove(key) : values.put(key, value);
    if (before != null) {
      count(key, before, -1);
    }
    if (!value.isEmpty()) {
      count(key, value, 1);
    }
  }

  private void count(String key, Bytes value, long sign) {
    digest += sign * StableHash.with(StableHash.of(key), StableHash.of(value.toByteArray()));
    heapBytes += sign * heapBytes(key, value);
  }
}
