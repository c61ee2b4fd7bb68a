package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.engine.Command;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The address of a member that is gone is given to a member of another cluster. */
@Randomized
class ReusedAddressTest {
  private static final int SEEDS = Suite.rounds(2, 10);

  private final List<VirtualNode> x = new ArrayList<>();
  private final List<VirtualNode> y = new ArrayList<>();

  /** Clusters x and y; the seed of each is the IP address of its first member. */
  private Simulation clusters(long seed) {
    Simulation simulation = new Simulation(seed, SimulationOptions.lan());
    x.clear();
    y.clear();
    start(simulation, x, "x", 4);
    start(simulation, y, "y", 2);
    simulation.run(Duration.ofSeconds(20));
    assertThat(seen(x.get(0))).as("seed " + seed).hasSize(4);
    assertThat(seen(y.get(0))).as("seed " + seed).hasSize(2);
    return simulation;
  }

  private static void start(Simulation simulation, List<VirtualNode> into, String name, int size) {
    for (int i = 0; i < size; i++) {
      VirtualNode node = simulation.addNode(name + i);
      into.add(node);
      node.start(List.of(into.get(0).address().toString()));
    }
  }

  private static List<String> seen(VirtualNode node) {
    return node.members().stream().map(member -> member.name()).toList();
  }

  /**
   * @param lost which member of x dies; the first is the seed of the others
   * @param afterMillis how much later the address is given away: while the member is suspect, when
   *     it is dead, and after SWIM has forgotten it
   */
  @ParameterizedTest
  @CsvSource({"3, 4000", "3, 20000", "3, 90000", "0, 4000", "0, 20000", "0, 90000"})
  @Promise("M12")
  void two_clusters_stay_separate(int lost, long afterMillis) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = clusters(seed);
      x.get(lost).crash(false);
      VirtualNode former = x.remove(lost);
      simulation.run(Duration.ofMillis(afterMillis));
      VirtualNode successor = simulation.addNodeInPlaceOf(former, "y2");
      y.add(successor);
      successor.start(List.of(y.get(0).address().toString()));
      for (int i = 0; i < 60; i++) { // broadcasts that name members, all the time
        x.get(i % x.size()).command(new Command.SetTags(Map.of("i", "" + i)));
        simulation.run(Duration.ofSeconds(5));
      }
      for (VirtualNode node : x) {
        assertThat(seen(node)).as("seed " + seed).noneMatch(name -> name.startsWith("y"));
      }
      for (VirtualNode node : y) {
        assertThat(seen(node)).as("seed " + seed).containsExactly("y0", "y1", "y2");
      }
    }
  }

  @Test
  @Promise("M12")
  void the_successor_of_a_seed_under_another_name_is_found() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = clusters(seed);
      y.forEach(node -> node.crash(false));
      x.get(0).crash(false);
      simulation.run(Duration.ofMinutes(1));
      simulation.addNodeInPlaceOf(x.get(0), "successor").start(List.of()); // it has no seed
      Agreement agreement = new Agreement(simulation);
      simulation.runUntil(agreement::holds, Duration.ofSeconds(20));
      assertThat(agreement.difference()).as("seed " + seed).isEmpty();
    }
  }
}
