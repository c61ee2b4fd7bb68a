package io.paceline.simulator.wan;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.swarm.SwarmReport;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs multi-datacenter swarm tests. Use {@code -Dpaceline.rounds=N} to run more random seeds. */
@Extended
final class WanSwarmTest {
  private static final int FRESH = Integer.getInteger("paceline.rounds", 10);

  private static SwarmReport run(long seed) {
    return new WanSwarm(seed, 3 + (int) (seed % 2), 4, Duration.ofMinutes(1), null).run();
  }

  @Test
  void fresh_seeds_pass() {
    long first = ThreadLocalRandom.current().nextLong(1_000_000_000_000L);
    System.out.println("simulator: datacenters, seeds " + first + ".." + (first + FRESH - 1));

    LongStream.range(first, first + FRESH)
        .mapToObj(WanSwarmTest::run)
        .forEach(report -> assertThat(report.passed()).as(report.text()).isTrue());
  }

  @Test
  void seeds_that_once_failed_pass() {
    for (long seed : new long[] {216291764495L, 494}) {
      SwarmReport report = new WanSwarm(seed, 4, 4, Duration.ofMinutes(1), null).run();
      assertThat(report.passed()).as(report.text()).isTrue();
    }
  }

  @Test
  void a_datacenter_that_is_being_unlinked_makes_no_other_one_forgotten() {
    for (long seed : new long[] {187, 297, 1012, 146086596324L, 122363167429L}) {
      SwarmReport report = run(seed);
      assertThat(report.passed()).as(report.text()).isTrue();
    }
  }

  @Test
  void a_seed_gives_the_same_run() {
    assertThat(run(1)).isEqualTo(run(1));
  }

  @Test
  void the_traffic_of_a_member_does_not_grow_with_the_datacenters() {
    assertThat(WanScaleRun.run(1, 10, 50, Duration.ofSeconds(20), System.out)).isTrue();
  }
}
