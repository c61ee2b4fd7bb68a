package io.paceline.simulator.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a cluster recovers from scaling, restarts and replacements by itself. */
class OrdinaryLifeTest {
  @Randomized(rounds = 12, firstSeed = 1, budgetSeconds = 75)
  @Promise("M21")
  void within_90_seconds_of_the_last_change_the_members_are_one_current_cluster(long seed) {
    assertRecovers(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {647, 3025, 3095})
  @Extended
  void the_cluster_recovers_with_seeds_that_once_failed(long seed) {
    assertRecovers(seed);
  }

  private static void assertRecovers(long seed) {
    SwarmReport report = new OrdinaryLife(seed, null).run();

    assertThat(report.passed()).as(report::text).isTrue();
  }
}
