package io.paceline.dns.zone;

import io.paceline.dns.config.ResponseConfig;
import io.paceline.dns.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Type;

/** The records of an existing name, created on demand for each type. */
public interface NameRecords {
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

  /** How many records of this type one response may have. */
  default int limit(int type, ResponseConfig config) {
    return configuredLimit(type, config);
  }

  /** The limit of a type at any name that has no rule of its own. */
  static int configuredLimit(int type, ResponseConfig config) {
    return switch (type) {
      case Type.A, Type.AAAA -> config.aRecordLimit();
      case Type.SRV -> config.srvRecordLimit();
      case Type.PTR -> config.ptrRecordLimit();
      case Type.TXT -> config.txtRecordLimit();
      default -> Integer.MAX_VALUE;
    };
  }

  /** The catalog data behind the records; null if they should not be cached. */
  default @Nullable CacheDependency dependency() {
    return null;
  }
}
