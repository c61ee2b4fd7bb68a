package io.paceline.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentRoundTripsTest {
  private final RecentRoundTrips roundTrips = new RecentRoundTrips();

  @Test
  void a_slow_first_probe_does_not_set_the_median() {
    roundTrips.add(85);
    assertThat(roundTrips.medianNanos()).isZero();

    roundTrips.add(1);
    assertThat(roundTrips.medianNanos()).isEqualTo(1);
  }

  @Test
  void two_slow_probes_do() {
    roundTrips.add(85);
    roundTrips.add(80);

    assertThat(roundTrips.medianNanos()).isEqualTo(80);
  }
}
