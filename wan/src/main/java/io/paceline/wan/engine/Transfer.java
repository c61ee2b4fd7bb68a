package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanMessage.Update;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Splits the difference between two copies into updates, which are encoded lazily. */
final class Transfer {
  private final TopicName topic;
  private final long serial;
  private final Copy copy;
  private final boolean whole;
  private final Iterator<Difference<TopicEntry>> changes;

  /**
   * Starts a transfer. {@code base} is the receiver's copy, or null to replace whatever the
   * receiver has.
   */
  Transfer(TopicName topic, long serial, @Nullable Copy base, Copy copy) {
    this.topic = topic;
    this.serial = serial;
    this.copy = copy;
    this.whole = base == null;
    this.changes =
        base == null
            ? copy.entries().values(entry -> new Difference<>(null, entry)).iterator()
            : copy.changesSince(base).iterator();
  }

  /** Returns the next part. {@link Update#more} is false on the last one. */
  Update nextPart(long nowNanos) {
    Map<String, Bytes> entries = new LinkedHashMap<>();
    List<String> removed = new ArrayList<>();
    int size = 0;
    while (size < WanLimits.PART_BYTES && changes.hasNext()) {
      Difference<TopicEntry> change = changes.next();
      String key = change.latest().key();
      if (change.after() == null) {
        removed.add(key);
      } else {
        entries.put(key, EntryCodec.value(change.after()));
      }
      size += EntryCodec.size(key, entries.getOrDefault(key, Bytes.EMPTY));
    }
    OptionalLong ageNanos =
        copy.staleSinceNanos().stream().map(since -> nowNanos - since).findAny();
    return new Update(
        topic, serial, whole, changes.hasNext(), copy.complete(), ageNanos, entries, removed);
  }
}
