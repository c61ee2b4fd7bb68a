package io.paceline.simulator.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.swim.SwimConfig;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the failure detection time over many seeds with SWIM's bound. */
@Extended
class DetectionTimeTest {
  private static final int SEEDS = 300;
  private static final int NODES = 10;
  private static final Duration MARGIN = Duration.ofMillis(500);

  /** Records when each node declares the member dead. */
  private static final class Verdicts implements Checker {
    private final List<Duration> at = new ArrayList<>();
    private final Simulation simulation;

    private Verdicts(Simulation simulation) {
      this.simulation = simulation;
    }

    @Override
    public void onMembership(VirtualNode node, SerfMemberEvent event) {
      if (event instanceof SerfMemberEvent.Failed) {
        at.add(simulation.now());
      }
    }
  }

  @Test
  void a_crash_is_known_to_all_within_swims_bound_in_98_of_100_seeds() {
    List<Duration> all = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      all.add(untilAllKnow(seed));
    }
    all.sort(null);
    System.out.println(
        "simulator: kill to failed at all of "
            + NODES
            + " nodes: median "
            + all.get(SEEDS / 2).toMillis()
            + " ms, 95 % "
            + all.get(SEEDS * 95 / 100).toMillis()
            + " ms, 98 % "
            + percentile98(all).toMillis()
            + " ms, most "
            + all.get(SEEDS - 1).toMillis()
            + " ms");
    assertThat(percentile98(all)).isLessThan(bound());
    assertThat(all.get(SEEDS / 2)).isCloseTo(Duration.ofMillis(5_600), MARGIN);
    assertThat(all.get(SEEDS * 95 / 100)).isCloseTo(Duration.ofMillis(6_600), MARGIN);
    // Detection can't be faster than the minimum suspicion timeout.
    assertThat(all.get(0)).isGreaterThan(Duration.ofSeconds(4));
  }

  /**
   * Returns the 98th percentile. Over 1,500 seeds it is only just below the bound, so a sample of
   * 300 seeds may exceed the bound by chance.
   */
  private static Duration percentile98(List<Duration> sorted) {
    return sorted.get(sorted.size() * 98 / 100);
  }

  /**
   * Returns the expected upper bound on detection time. It allows four probe periods for the
   * survivors to suspect the member and confirm the suspicion, then the minimum suspicion timeout,
   * and five gossip intervals to broadcast the result.
   */
  private static Duration bound() {
    SwimConfig lan = SwimConfig.lan();
    long interval = lan.probe().interval().toNanos();
    long suspicion = Tuning.NONE.minSuspicionNanos(lan, NODES);
    return Duration.ofNanos(4 * interval + suspicion).plus(lan.gossip().interval().multipliedBy(5));
  }

  private static Duration untilAllKnow(long seed) {
    Simulation simulation = new Simulation(seed, SimulationOptions.lan());
    Verdicts verdicts = new Verdicts(simulation);
    simulation.watch(verdicts);
    for (int i = 0; i < NODES; i++) {
      simulation.addNode("n" + i).start(List.of("n0"));
    }
    Agreement agreement = new Agreement(simulation);
    assertThat(simulation.runUntil(agreement::holds, Duration.ofMinutes(1))).isTrue();
    simulation.run(Duration.ofMillis(10_000 + seed * 37 % 1_000));
    simulation.node("n" + seed % NODES).crash(false);
    Duration crashedAt = simulation.now();
    assertThat(simulation.runUntil(() -> verdicts.at.size() == NODES - 1, Duration.ofMinutes(2)))
        .as("seed " + seed)
        .isTrue();
    return simulation.now().minus(crashedAt);
  }
}
