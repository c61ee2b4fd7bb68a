package io.paceline.simulator.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Randomized;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs swarm tests with random seeds at several cluster sizes. */
class SwarmTest {
  private static final Duration DURATION = Duration.ofMinutes(2);

  @Randomized(rounds = 10, budgetSeconds = 25)
  void fresh_seeds_of_ten_nodes_pass(long seed) {
    pass(10, seed);
  }

  @Randomized(rounds = 10, budgetSeconds = 10)
  void fresh_seeds_of_three_nodes_pass(long seed) {
    pass(3, seed);
  }

  @Randomized(budgetSeconds = 10)
  @Extended
  void fresh_seeds_of_forty_nodes_pass(long seed) {
    pass(40, seed);
  }

  @Test
  void a_seed_node_that_restarts_while_the_others_are_off_does_not_wait_for_them() {
    SwarmReport report = new Swarm(171_592_504_214L, 10, DURATION, null).run();
    assertThat(report.passed()).as(report.text()).isTrue();
    assertThat(report.agreedAfter()).isLessThan(Duration.ofSeconds(90));
  }

  /** Two watchers are cut off, and a third member's acks take more than three round trips. */
  @Test
  void a_member_that_is_hidden_because_of_jitter_returns() {
    pass(10, 366_009_417_073L);
  }

  private static void pass(int nodes, long seed) {
    SwarmReport report = new Swarm(seed, nodes, DURATION, null).run();

    assertThat(report.passed()).as(report::text).isTrue();
  }
}
