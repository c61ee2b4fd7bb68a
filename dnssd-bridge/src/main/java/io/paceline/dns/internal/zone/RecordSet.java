package io.paceline.dns.internal.zone;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Record;

/**
 * An RRset (RFC 2181 section 5), together with its weights and additional records.
 *
 * @param records the records of the requested type, or the candidate CNAME records if the name is
 *     an alias
 * @param weights the relative probability of each record being listed first; empty if all are equal
 * @param additional the records that a client would query next, most useful first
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

  /**
   * Returns whether there are several CNAME records. If so, each query picks one at random and the
   * response must not be cached.
   */
  boolean hasSeveralAliases() {
    return records.size() > 1 && alias() != null;
  }

  /**
   * Reduces multiple CNAME records to one by weighted random selection. The choice is deterministic
   * for a given seed.
   */
  RecordSet withOneAlias(long seed) {
    if (!hasSeveralAliases()) {
      return this;
    }
    // Mix in the name, so that the random choices along a CNAME chain are independent.
    var random = new SplittableRandom(seed + records.getFirst().getName().hashCode());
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
    return !records.isEmpty() && records.getFirst() instanceof CNAMERecord alias ? alias : null;
  }
}
