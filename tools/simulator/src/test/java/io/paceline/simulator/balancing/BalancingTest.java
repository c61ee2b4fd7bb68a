package io.paceline.simulator.balancing;

import static io.paceline.simulator.balancing.Contender.LEAST_REQUESTS;
import static io.paceline.simulator.balancing.Contender.OUTLIER_DETECTION;
import static io.paceline.simulator.balancing.Contender.PACELINE;
import static io.paceline.simulator.balancing.Contender.PEAK_EWMA;
import static io.paceline.simulator.balancing.Contender.ROUND_ROBIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.paceline.simulator.balancing.InstanceFault.Kind;
import io.paceline.simulator.balancing.Situation.Work;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the default load balancer meets its design goals. */
class BalancingTest {
  /** The seed is fixed, because the thresholds are statistical. */
  private static final long SEED = RandomSeed.replayed().orElse(1L);

  private static final InstanceFault HEALTHY = InstanceFault.NONE;

  /**
   * Allows 3 calls per hung instance. A slow instance may receive 3% of the calls made during the
   * fault, and a rejecting instance 2%.
   */
  @ParameterizedTest
  @CsvSource({"ONE_SILENT, 3", "HALF_SILENT, 12", "ONE_SLOW, 36", "ONE_REJECTS, 40"})
  void faulty_instances_get_few_calls_on_average(NamedSituation situation, double limit) {
    assertThat(situation.meanSentToFaulty(PACELINE, SEED, 12)).isLessThanOrEqualTo(limit);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 429, 503})
  @Promise("B2")
  void quick_rejections_attract_the_calls_of_least_requests_but_not_those_of_paceline(int status) {
    InstanceFault rejecting =
        new InstanceFault(Kind.REJECTING, status, 0, Double.POSITIVE_INFINITY);
    Situation situation = shedding(1, 200, List.of(rejecting, HEALTHY, HEALTHY, HEALTHY));

    assertThat(CallSimulation.run(situation, LEAST_REQUESTS).failedShare()).isGreaterThan(0.4);
    assertThat(CallSimulation.run(situation, PACELINE).failedShare()).isLessThan(0.03);
  }

  @ParameterizedTest
  @CsvSource({"1, 560", "1, 720", "1, 880", "20, 880"})
  void an_overload_of_healthy_instances_is_spread_evenly_and_not_made_worse(int callers, int rate) {
    Situation situation = shedding(callers, rate, Collections.nCopies(4, HEALTHY));
    CallResults results = CallSimulation.run(situation, PACELINE);

    assertThat(results.failsMoreThan(CallSimulation.run(situation, ROUND_ROBIN))).isFalse();
    assertThat(results.imbalance()).isLessThan(1.1);
  }

  /**
   * With these seeds, a balancer that always avoided the faulty instances would fail 1.2 to 1.6
   * times as many calls as round robin.
   */
  @ParameterizedTest
  @ValueSource(longs = {203, 314, 100_211})
  void the_calls_of_faulty_instances_do_not_overwhelm_the_working_ones(long seed) {
    Situation situation = Situation.random(seed);
    CallResults results = CallSimulation.run(situation, PACELINE);

    assertThat(results.failsMoreThan(CallSimulation.run(situation, ROUND_ROBIN))).isFalse();
  }

  /**
   * The Erlang loss formula predicts a 21.5% rejection rate for 10 workers when the offered load
   * equals their capacity.
   */
  @Test
  void a_simulated_instance_sheds_as_many_calls_as_queueing_theory_predicts() {
    assertThat(CallSimulation.run(shedding(1, 200, List.of(HEALTHY)), ROUND_ROBIN).failedShare())
        .isCloseTo(0.215, offset(0.05));
  }

  @Test
  void each_alternative_avoids_the_fault_that_it_was_designed_for() {
    assertThat(NamedSituation.ONE_SILENT.meanSentToFaulty(ROUND_ROBIN, SEED, 1)).isGreaterThan(90);
    assertThat(NamedSituation.ONE_SILENT.meanSentToFaulty(LEAST_REQUESTS, SEED, 1)).isLessThan(20);
    assertThat(NamedSituation.ONE_SLOW.meanSentToFaulty(PEAK_EWMA, SEED, 1)).isLessThan(60);

    InstanceFault failing = new InstanceFault(Kind.REJECTING, 503, 0, Double.POSITIVE_INFINITY);
    Situation situation = shedding(1, 200, List.of(failing, HEALTHY, HEALTHY, HEALTHY));
    assertThat(CallSimulation.run(situation, OUTLIER_DETECTION).sentToFaulty()).isLessThan(20);
  }

  @Test
  void a_situation_gives_the_same_results_each_time() {
    Situation situation = shedding(3, 880, Collections.nCopies(4, HEALTHY));
    assertThat(CallSimulation.run(situation, PACELINE))
        .isEqualTo(CallSimulation.run(situation, PACELINE));
  }

  /**
   * Returns a scenario in which each instance handles up to ten concurrent 50 ms calls (200 per
   * second) and rejects the rest.
   */
  private static Situation shedding(int callers, double rate, List<InstanceFault> faults) {
    return new Situation(SEED, callers, 8_000, rate, Work.STEADY, 0.05, 10, 0, 10, 0, 0, faults);
  }
}
