package io.paceline.dns.internal.zone;

import io.paceline.dns.internal.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of an existing name, created on demand for each type. */
interface NameRecords {
  /** An empty non-terminal: a name that has subdomains but no records (RFC 8020). */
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

  /** Returns the records of the given type, or a CNAME record if the name is an alias. */
  RecordSet of(int type);

  /** Returns the record types to consider for an ANY query, most useful first. */
  List<Integer> types();

  /** Returns the catalog data that the records depend on, or null if they should not be cached. */
  default @Nullable CacheDependency dependency() {
    return null;
  }
}
