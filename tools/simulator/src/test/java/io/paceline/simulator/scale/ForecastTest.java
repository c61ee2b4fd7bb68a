package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.paceline.gossip.ClusterForecast;
import io.paceline.gossip.GossipConfig;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the numbers of {@code paceline plan} with what the {@code scale} command measures. */
class ForecastTest {
  @ParameterizedTest
  @CsvSource({"10, 15", "100, 9", "400, 5"})
  void the_forecast_agrees_with_the_simulator(int members, int replacements) {
    ScaleRun.Phase measured = new ScaleRun(1, members).quiet(replacements);
    GossipConfig typical = GossipConfig.lan("n" + members / 2).build();
    ClusterForecast forecast = ClusterForecast.of(typical, members);

    assertThat(measured.crash().median())
        .isCloseTo(seconds(forecast.failureKnownMedian()), withinPercentage(10));
    assertThat(measured.join().median())
        .isCloseTo(seconds(forecast.membershipBroadcasts()), within(0.15));
    assertThat(measured.registration().median())
        .isCloseTo(seconds(forecast.serviceBroadcasts()), within(0.11)); // one retransmission
    assertThat(measured.cost().packets())
        .isCloseTo(forecast.packetsPerSecond(), withinPercentage(2));
    assertThat(measured.cost().bytes()).isCloseTo(forecast.bytesPerSecond(), withinPercentage(10));
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }
}
