package io.paceline.gossip.swim;

import java.time.Duration;
import java.util.Arrays;

/**
 * The round trips of the last probes, to any peers. The first sample is an estimate, because a new
 * member has not probed yet, and its first probe also measures class loading, up to 85 ms. Not
 * thread-safe.
 */
final class RecentRoundTrips {
  static final int SAMPLES = 9;

  private final long[] nanos = new long[SAMPLES];

  private long added = 1;

  /**
   * Creates the samples. Until there is a measurement, the network counts as slow, with a round
   * trip of a tenth of the probe timeout.
   */
  RecentRoundTrips(Duration probeTimeout) {
    nanos[0] = probeTimeout.toNanos() / 10;
  }

  /**
   * Lowers the initial estimate to the given upper bound, if the estimate is still among the
   * samples.
   */
  void addUpperBound(long roundTripNanos) {
    if (added <= SAMPLES) {
      nanos[0] = Math.min(nanos[0], roundTripNanos);
    }
  }

  void add(long roundTripNanos) {
    nanos[(int) (added++ % SAMPLES)] = roundTripNanos;
  }

  /** Replaces all samples with the result of the {@link RoundTripSampler}. */
  void replaceAll(long medianNanos) {
    for (int i = 0; i < SAMPLES; i++) {
      add(medianNanos);
    }
  }

  /** Returns the lower median. */
  long medianNanos() {
    long[] sorted = Arrays.copyOf(nanos, (int) Math.min(added, SAMPLES));
    Arrays.sort(sorted);
    return sorted[(sorted.length - 1) / 2];
  }
}
