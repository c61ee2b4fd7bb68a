package io.paceline.consul.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.simulation.Guarantees.Guarantee;
import io.paceline.consul.simulation.Guarantees.Violation;
import io.paceline.testing.Extended;
import io.paceline.testing.Randomized;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the guarantees for members that use Consul, with one {@link SimulatedRun} per seed. */
final class ConsulSimulationTest {
  @Randomized(firstSeed = 2, budgetSeconds = 75)
  void the_guarantees_hold_under_overlapping_faults(long seed) {
    assertGuarantees(seed);
  }

  @Test
  void a_run_exercises_the_guarantees_about_lookups() {
    SimulatedRun run = assertGuarantees(1);

    assertThat(run.guarantees.examined())
        .contains(
            Guarantee.NO_FALSE_NEGATIVE, Guarantee.NO_DEAD_INSTANCE, Guarantee.ALWAYS_AN_ANSWER);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        261,
        297,
        5133,
        1_000_631,
        2_000_147,
        239_457_214_701L,
        4_000_048,
        5_001_019,
        5_002_267,
        6_000_009,
        6_001_155,
        8_100_137,
        8_101_882,
        8_301_869,
        8_401_850,
        8_402_918
      })
  @Extended
  void the_guarantees_hold_for_seeds_that_once_failed(long seed) {
    assertGuarantees(seed);
  }

  @Test
  @Extended
  void a_seed_reproduces_its_run() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(history(seed)).isEqualTo(history(seed));
    }
  }

  private static String history(long seed) {
    return assertGuarantees(seed).world.history();
  }

  private static SimulatedRun assertGuarantees(long seed) {
    SimulatedRun run = new SimulatedRun(seed, Bug.NONE);
    Optional<Violation> violation = run.run();
    if (violation.isPresent()) {
      System.out.println(run.world.history());
    }
    assertThat(violation).isEmpty();
    return run;
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Extended
  void the_checker_finds_a_deliberate_bug(Bug bug) {
    boolean found =
        LongStream.rangeClosed(1, 20)
            .mapToObj(seed -> new SimulatedRun(seed, bug).run())
            .anyMatch(
                violation -> violation.filter(one -> one.guarantee == bug.breaks).isPresent());

    assertThat(found).as("a violation of %s", bug.breaks).isTrue();
  }
}
