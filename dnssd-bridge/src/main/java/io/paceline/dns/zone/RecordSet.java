package io.paceline.dns.zone;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Record;

/**
 * The records of one name and type (RFC 2181 section 5: RRset), with what a response needs beside
 * them.
 *
 * @param records those of the requested type, or a CNAME in their place
 * @param weights how often each record comes first, relative to the others; empty if all are equal
 * @param additional the records that a client would query next, the most useful first
 */
public record RecordSet(List<Record> records, List<Integer> weights, List<Record> additional) {
  static final RecordSet EMPTY = of(List.of());

  public RecordSet {
    weights = weights.stream().distinct().count() > 1 ? weights : List.of();
  }

  static RecordSet of(List<Record> records) {
    return of(records, List.of());
  }

  static RecordSet of(List<Record> records, List<Record> additional) {
    return new RecordSet(records, List.of(), additional);
  }

  /** Returns the CNAME record, or null if the name is not an alias. */
  @Nullable CNAMERecord alias() {
    return !records.isEmpty() && records.get(0) instanceof CNAMERecord alias ? alias : null;
  }
}
