package io.paceline.dns.zone;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Record;

/**
 * An RRset (RFC 2181 section 5), together with its weights and additional records.
 *
 * @param records the records of the requested type or, if the name is an alias, the CNAME records
 *     from which one is chosen
 * @param weights how often each record comes first, relative to the others; empty if all are equal
 * @param additional the records that a client would query next, the most useful first
 */
record RecordSet(List<Record> records, List<Integer> weights, List<Record> additional) {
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

  /** Returns whether each query draws its own alias, so that the response must not be cached. */
  boolean hasSeveralAliases() {
    return records.size() > 1 && alias() != null;
  }

  /** Keeps one of several aliases, drawn by weight. The same seed draws the same alias. */
  RecordSet withOneAlias(long seed) {
    if (!hasSeveralAliases()) {
      return this;
    }
    // Mix in the name, so that the random choices along a CNAME chain are independent.
    var random = new SplittableRandom(seed + records.get(0).getName().hashCode());
    int drawn = weights.isEmpty() ? random.nextInt(records.size()) : drawByWeight(random);
    return of(List.of(records.get(drawn)));
  }

  private int drawByWeight(SplittableRandom random) {
    long rest = random.nextLong(weights.stream().mapToLong(Integer::longValue).sum());
    int index = 0;
    while (rest >= weights.get(index)) {
      rest -= weights.get(index++);
    }
    return index;
  }

  /** Returns the first CNAME record, or null if the name is not an alias. */
  @Nullable CNAMERecord alias() {
    return !records.isEmpty() && records.get(0) instanceof CNAMERecord alias ? alias : null;
  }
}
