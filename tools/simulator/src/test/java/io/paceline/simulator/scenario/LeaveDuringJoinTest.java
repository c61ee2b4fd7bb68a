package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes a member leave at every point during a join, as would happen if it received SIGTERM during
 * startup.
 */
class LeaveDuringJoinTest {
  private static final int MOMENTS = 200;
  private static final Duration STEP = Duration.ofNanos(30_000);

  @ParameterizedTest(name = "{1} leaves during the join of a cluster of {0}")
  @CsvSource({"1, joiner", "2, joiner", "5, joiner", "1, n0", "2, n0"})
  void no_peer_reports_a_failure(int size, String leaver) {
    List<String> failures = new ArrayList<>();
    for (long seed = 0; seed < MOMENTS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      simulation.watch(new FailureLog(seed, failures));
      for (int i = 0; i < size; i++) {
        simulation.addNode("n" + i).start(List.of("n0"));
      }
      simulation.run(Duration.ofSeconds(5));

      simulation.addNode("joiner").start(List.of("n0"));
      simulation.run(STEP.multipliedBy(seed));
      simulation.node(leaver).command(new Command.Leave());
      simulation.run(Duration.ofSeconds(40));
      assertThat(simulation.node(leaver).hasLeft()).as("seed " + seed).isTrue();
    }
    assertThat(failures).isEmpty();
  }

  private record FailureLog(long seed, List<String> failures) implements Checker {
    @Override
    public void onMembership(VirtualNode node, SerfMemberEvent event) {
      if (event instanceof SerfMemberEvent.Failed) {
        failures.add("seed " + seed + " at " + node.name());
      }
    }
  }
}
