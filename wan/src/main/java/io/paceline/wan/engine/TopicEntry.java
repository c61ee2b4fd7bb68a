package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable entry of a topic. {@link EntryCodec} creates and encodes the entries. */
sealed interface TopicEntry {
  String key();

  /** Returns a hash of the key and the encoded value. */
  long hash();

  /**
   * An entry of a service. It is the same object that the catalog shows, and is encoded again
   * whenever it is sent.
   *
   * @param received the encoded value as received, kept only if re-encoding cannot reproduce it,
   *     for example because it has fields of a later release
   */
  record Instance(String key, long hash, ServiceEntry entry, @Nullable Bytes received)
      implements TopicEntry {}

  /** An entry of a directory: an exported service, with the tags of its exported instances. */
  record Service(String key, long hash, String name, List<String> tags, Bytes encoded)
      implements TopicEntry {}
}
