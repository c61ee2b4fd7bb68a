package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.engine.EngineMetrics.RoundTrips;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RoundTripHistogramTest {
  private static final List<Long> BOUNDS = RoundTrips.BOUNDS_NANOS;

  @Test
  void bucket_upper_bounds_are_inclusive() {
    RoundTripHistogram histogram = new RoundTripHistogram();
    long first = BOUNDS.get(0);
    long last = BOUNDS.get(BOUNDS.size() - 1);

    histogram.record(first);
    histogram.record(first + 1);
    histogram.record(last);
    histogram.record(last + 1);

    RoundTrips metrics = histogram.metrics();
    assertThat(metrics.atMost()).hasSameSizeAs(BOUNDS).isSorted().startsWith(1L, 2L).endsWith(3L);
    assertThat(metrics.count()).isEqualTo(4);
    assertThat(metrics.sumNanos()).isEqualTo(2 * first + 2 * last + 2);
  }

  @Test
  void bounds_grow() {
    assertThat(BOUNDS).isSorted().doesNotHaveDuplicates();
  }
}
