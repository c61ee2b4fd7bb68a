package io.paceline.gossip.internal.replication;

/** A range of owner name hashes. Both bounds are inclusive, unsigned 64-bit numbers. */
record HashRange(long first, long last) {
  static final HashRange ALL = new HashRange(0, -1);

  /** The number of subranges in a digest. */
  static final int PARTS = 32;

  boolean isAll() {
    return first == ALL.first && last == ALL.last;
  }

  boolean contains(long hash) {
    return Long.compareUnsigned(hash, first) >= 0 && Long.compareUnsigned(hash, last) <= 0;
  }

  /**
   * Returns the index of the subrange that contains the given hash. The hash must be in this range.
   */
  int partOf(long hash) {
    return (int) Long.divideUnsigned(hash - first, step());
  }

  /**
   * Returns the subrange with the given index. This range must not be {@linkplain #isTiny tiny}.
   */
  HashRange part(int index) {
    long start = first + index * step();
    long end = index == PARTS - 1 ? last : start + step() - 1;
    return new HashRange(start, end);
  }

  /** Returns whether the range is too small to divide. */
  boolean isTiny() {
    return Long.compareUnsigned(last - first, PARTS * PARTS) < 0;
  }

  /** Returns the subrange width, rounded up so that the subranges cover the entire range. */
  private long step() {
    return Long.divideUnsigned(last - first, PARTS) + 1;
  }
}
