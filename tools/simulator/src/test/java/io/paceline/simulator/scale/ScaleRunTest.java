package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.paceline.testing.Extended;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Guards against regressions in simulated latency and traffic for clusters without churn. */
@Extended
class ScaleRunTest {
  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          members, replacements, crash, join, registration, bytes
          10,      150,          5.7,   0.18, 0.1,          488
          100,     9,            9.6,   0.51, 0.1,          596
          400,     5,            12.0,  0.55, 0.2,          845
          """)
  void times_and_traffic_stay_as_measured(
      int members, int replacements, double crash, double join, double registration, double bytes) {
    ScaleRun.Phase measured = new ScaleRun(1, members).quiet(replacements);

    assertThat(measured.crash().median()).isCloseTo(crash, withinPercentage(10));
    assertThat(measured.join().median()).isCloseTo(join, within(0.15));
    // Allow an extra 0.1 s in case the last member happens to need a retransmission.
    assertThat(measured.registration().median()).isPositive().isLessThan(registration + 0.11);
    assertThat(measured.cost().packets()).isCloseTo(2, withinPercentage(2));
    assertThat(measured.cost().bytes()).isCloseTo(bytes, withinPercentage(10));
  }
}
