package io.paceline.dns.zone;

import io.paceline.dns.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of an existing name, created on demand for each type. */
interface NameRecords {
  /** A name without records of its own: there are names below it (RFC 8020). */
  NameRecords NONE =
      new NameRecords() {
        @Override
        public RecordSet of(int type) {
          return RecordSet.EMPTY;
        }

        @Override
        public List<Integer> types() {
          return List.of();
        }
      };

  /** The records that answer a question of this type: that type's, or a CNAME in its place. */
  RecordSet of(int type);

  /** The types that may have records here, for ANY; the most useful one comes first. */
  List<Integer> types();

  /** The catalog data behind the records; null if they should not be cached. */
  default @Nullable CacheDependency dependency() {
    return null;
  }
}
