package io.paceline.gossip.swim;

import java.util.Arrays;

/** The round trips of the last probes, to any peers. Not thread-safe. */
final class RecentRoundTrips {
  private static final int SAMPLES = 9;

  private final long[] nanos = new long[SAMPLES];
  private long added;

  void add(long roundTripNanos) {
    nanos[(int) (added++ % SAMPLES)] = roundTripNanos;
  }

  /** The lower median, because a first probe also measures class loading; 0 without a sample. */
  long medianNanos() {
    long[] sorted = Arrays.copyOf(nanos, (int) Math.min(added, SAMPLES));
    Arrays.sort(sorted);
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
  }
}
