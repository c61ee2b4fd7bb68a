package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable topic entry, created and encoded by {@link EntryCodec}. */
sealed interface TopicEntry {
  String key();

  /** Returns a hash of the key and the encoded value. */
  long hash();

  /**
   * An entry in a service topic. It shares its {@code ServiceEntry} with the catalog and is
   * re-encoded each time it is sent.
   *
   * @param received the encoded value as received, kept only if re-encoding cannot reproduce it,
   *     for example because it contains fields from a newer release
   */
  record Instance(String key, long hash, ServiceEntry entry, @Nullable Bytes received)
      implements TopicEntry {}

  /**
   * A directory entry, which holds an exported service's name and the tags of its exported
   * instances.
   */
  record Service(String key, long hash, String name, List<String> tags, Bytes encoded)
      implements TopicEntry {}
}
