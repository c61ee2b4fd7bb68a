package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decodes tags and caches recent results. In most clusters thousands of members have the same tags,
 * so they can share one map. Not thread-safe.
 */
final class TagCache {
  private static final int MAX_ENTRIES = 64;

  private final Map<Bytes, Map<String, String>> byMeta =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, Map<String, String>> eldest) {
          return size() > MAX_ENTRIES;
        }
      };

  /** Returns the decoded tags. A member with malformed tags is treated as having none. */
  Map<String, String> of(Bytes meta) {
    Map<String, String> tags = byMeta.get(meta);
    if (tags == null) {
      tags = read(meta);
      byMeta.put(meta, tags);
    }
    return tags;
  }

  private static Map<String, String> read(Bytes meta) {
    try {
      return SerfCodec.decodeTags(meta);
    } catch (WireFormatException _) {
      return Map.of();
    }
  }
}
