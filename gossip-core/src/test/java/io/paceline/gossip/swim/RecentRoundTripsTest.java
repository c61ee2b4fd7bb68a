package io.paceline.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentRoundTripsTest {
  private final RecentRoundTrips roundTrips = new RecentRoundTrips(Duration.ofNanos(500));

  @Test
  void the_network_counts_as_slow_until_a_shorter_round_trip_is_seen() {
    assertThat(roundTrips.medianNanos()).isEqualTo(50);
    roundTrips.addUpperBound(20);
    roundTrips.addUpperBound(5_000);
    assertThat(roundTrips.medianNanos()).isEqualTo(20);
  }

  @Test
  void a_slow_first_probe_does_not_set_the_median() {
    roundTrips.addUpperBound(0);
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
