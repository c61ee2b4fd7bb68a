package io.paceline.gossip.internal.engine;

import java.util.ArrayList;
import java.util.List;

/**
 * A histogram of round-trip times. Recording a sample updates only one bucket and the sum.
 * Cumulative counts are computed on demand, since reads are rare. Not thread-safe.
 */
final class RoundTripHistogram {
  private static final List<Long> BOUNDS = EngineMetrics.RoundTrips.BOUNDS_NANOS;

  /**
   * The count for each bucket. The last is an overflow bucket for samples above the highest bound.
   */
  private final long[] cells = new long[BOUNDS.size() + 1];

  private long sumNanos;

  void record(long nanos) {
    int cell = 0;
    while (cell < BOUNDS.size() && nanos > BOUNDS.get(cell)) {
      cell++;
    }
    cells[cell]++;
    sumNanos += nanos;
  }

  EngineMetrics.RoundTrips metrics() {
    List<Long> atMost = new ArrayList<>(BOUNDS.size());
    long total = 0;
    for (int cell = 0; cell < BOUNDS.size(); cell++) {
      total += cells[cell];
      atMost.add(total);
    }
    return new EngineMetrics.RoundTrips(atMost, total + cells[BOUNDS.size()], sumNanos);
  }
}
