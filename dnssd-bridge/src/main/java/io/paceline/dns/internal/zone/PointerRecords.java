package io.paceline.dns.internal.zone;

import io.paceline.dns.internal.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/**
 * A name that has only PTR records.
 *
 * @param pointers the records
 * @param dependency the catalog data that the records depend on, if known
 */
record PointerRecords(RecordSet pointers, @Nullable CacheDependency dependency)
    implements NameRecords {
  PointerRecords(List<Record> pointers, @Nullable CacheDependency dependency) {
    this(RecordSet.of(pointers), dependency);
  }

  @Override
  public RecordSet of(int type) {
    return type == Type.PTR ? pointers : RecordSet.EMPTY;
  }

  @Override
  public List<Integer> types() {
    return List.of(Type.PTR);
  }
}
