package io.paceline.gossip.internal.replication;

/**
 * Identifies one generation of an owner's log. A log with a higher epoch completely replaces a log
 * with a lower epoch. If two generations independently chose the same epoch, the boot ID breaks the
 * tie so that every replica picks the same winner. It does not matter which generation wins,
 * because the owner responds with a higher epoch.
 *
 * @param epoch the generation number, starting at 1, or 0 for a log that was never published
 * @param bootId a random number chosen when the owner's process started
 */
record LogId(long epoch, long bootId) implements Comparable<LogId> {
  @Override
  public int compareTo(LogId other) {
    int byEpoch = Long.compare(epoch, other.epoch);
    return byEpoch != 0 ? byEpoch : Long.compareUnsigned(bootId, other.bootId);
  }

  boolean isAfter(LogId other) {
    return compareTo(other) > 0;
  }

  /**
   * Returns whether the epochs are too far apart to be ordered, in which case one of them must be
   * the result of a forgery.
   */
  boolean isFarFrom(LogId other) {
    return Math.abs(epoch - other.epoch) > CatalogLimits.EPOCH_STEP;
  }
}
