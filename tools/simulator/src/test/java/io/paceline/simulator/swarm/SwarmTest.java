package io.paceline.simulator.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Runs swarm tests with random seeds at several cluster sizes. Use {@code -Dpaceline.rounds=N} to
 * run more seeds.
 */
@Randomized
class SwarmTest {
  private static final int FRESH = Suite.rounds(10, 500);
  private static final Duration DURATION = Duration.ofMinutes(2);

  @Test
  void fresh_seeds_of_ten_nodes_pass() {
    pass(10, FRESH);
  }

  @Test
  void fresh_seeds_of_three_nodes_pass() {
    pass(3, FRESH);
  }

  @Test
  @Extended
  void fresh_seeds_of_forty_nodes_pass() {
    pass(40, Math.max(1, FRESH / 20));
  }

  @Test
  void a_seed_node_that_restarts_while_the_others_are_off_does_not_wait_for_them() {
    SwarmReport report = new Swarm(171_592_504_214L, 10, DURATION, null).run();
    assertThat(report.passed()).as(report.text()).isTrue();
    assertThat(report.agreedAfter()).isLessThan(Duration.ofSeconds(90));
  }

  private static void pass(int nodes, int seeds) {
    long first = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    System.out.println(
        "simulator: seeds " + first + ".." + (first + seeds - 1) + ", " + nodes + " nodes");
    SeedRange range =
        new SeedRange(
            first, first + seeds - 1, seed -> new Swarm(seed, nodes, DURATION, null).run());
    SeedRange.Outcome outcome = range.run(Runtime.getRuntime().availableProcessors(), report -> {});
    System.out.println("simulator: " + outcome.text());
    assertThat(range.failures())
        .as(() -> String.join("\n", range.failures().stream().map(SwarmReport::text).toList()))
        .isEmpty();
    assertThat(outcome.passed()).isEqualTo(seeds);
  }
}
