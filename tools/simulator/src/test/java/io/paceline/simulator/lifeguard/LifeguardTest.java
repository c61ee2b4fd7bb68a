package io.paceline.simulator.lifeguard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.Anomaly;
import io.paceline.simulator.lifeguard.Trial.Counts;
import io.paceline.simulator.lifeguard.Trial.Detection;
import io.paceline.simulator.mutation.Mechanism;
import io.paceline.simulator.report.Samples;
import io.paceline.testing.Extended;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Regression tests for the production failure detector, using the reduced parameter grid. */
@Extended
class LifeguardTest {
  // These baselines are the "Paceline as shipped" results from `lifeguard --reduced --seed N` for N
  // = 1 to 10.
  private static final double MAX_FALSE_POSITIVES = limit(2, 3, 25, 1, 10, 0, 40, 2, 1, 3);
  private static final double MAX_FIRST_DETECTION_TIME =
      limit(10.07, 10.09, 10.09, 10.53, 10.03, 10.42, 9.92, 10.35, 10.29, 10.02);
  private static final double MAX_FULL_DISSEMINATION_TIME =
      limit(10.46, 10.48, 10.54, 10.87, 10.35, 10.86, 10.30, 10.68, 10.71, 10.40);

  /**
   * The number of rounds to average over. False positives come in bursts, so a single round could
   * exceed the limit by chance.
   */
  private static final int ROUNDS = 2;

  private static final Grid TINY = new Grid(12, List.of(4), List.of(32768), List.of(4));

  private final Experiment reduced = new Experiment(Grid.REDUCED, 1, ROUNDS);

  @Test
  void false_positives_stay_within_the_recorded_spread() {
    assertThat(falsePositives(Arm.SHIPPED)).isLessThan(MAX_FALSE_POSITIVES);
    assertThat(reduced.total(Arm.SHIPPED, Anomaly.BLOCKED, Counts::atHealthy)).isZero();
  }

  @Test
  void detection_stays_within_the_recorded_spread() {
    assertThat(reduced.seconds(Arm.SHIPPED, Detection::first).median())
        .isLessThan(MAX_FIRST_DETECTION_TIME);
    assertThat(reduced.seconds(Arm.SHIPPED, Detection::full).median())
        .isLessThan(MAX_FULL_DISSEMINATION_TIME);
  }

  @Test
  void a_worse_detector_exceeds_the_limits() {
    Arm worse = Arm.SHIPPED.without("lag awareness", Mechanism.LAG_AWARE_SUSPICION);
    assertThat(falsePositives(worse)).isGreaterThan(MAX_FALSE_POSITIVES);
    assertThat(reduced.seconds(Arm.LIFEGUARD, Detection::first).median())
        .isGreaterThan(MAX_FIRST_DETECTION_TIME);
  }

  @Test
  void nine_rounds_cover_the_grid_of_the_paper() {
    assertThat(
            LongStream.rangeClosed(1, 9)
                .mapToObj(Grid.PAPER::intervalCells)
                .flatMap(List::stream)
                .map(cell -> cell.concurrent() + " " + cell.duration() + " " + cell.interval()))
        .hasSize(9 * 6 * 8)
        .doesNotHaveDuplicates();
  }

  @Test
  void the_report_has_all_arms() {
    Experiment tiny = new Experiment(TINY, 1, 1);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new LifeguardReport(tiny, tiny).write(new PrintStream(out, true, UTF_8));
    List<String> names = Arm.REPRODUCTION.stream().map(Arm::name).toList();
    assertThat(out.toString(UTF_8)).contains(names).contains("(1.53)", "| without reminders");
  }

  private double falsePositives(Arm arm) {
    return reduced.total(arm, Anomaly.BLOCKED, Counts::falsePositives) / ROUNDS;
  }

  /**
   * Returns the mean plus three standard deviations. The margin is needed even with fixed seeds,
   * because any change in how the engine draws random numbers effectively reseeds the run.
   */
  private static double limit(double... recorded) {
    Samples samples = Samples.of(DoubleStream.of(recorded));
    return samples.mean() + 3 * samples.deviation();
  }
}
