package io.paceline.gossip.swim;

import java.util.Arrays;

/** The round trips of the last probes, to any peers. Not thread-safe. */
final class RecentRoundTrips {
  private static final int SAMPLES = 9;

  private final long[] nanos = new long[SAMPLES];

  /** It begins with a sample of 0: the first probe also measures class loading, up to 85 ms. */
  private long added = 1;

  void add(long roundTripNanos) {
    nanos[(int) (added++ % SAMPLES)] = roundTripNanos;
  }

  /** The lower median; 0 until there are two samples. */
  long medianNanos() {
    long[] sorted = Arrays.copyOf(nanos, (int) Math.min(added, SAMPLES));
    Arrays.sort(sorted);
    return sorted[(sorted.length - 1) / 2];
  }
}
