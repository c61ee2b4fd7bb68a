package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens when a dead member's address is reassigned to a member of another cluster. */
class ReusedAddressTest {
  private static final int SEEDS = 2;

  private final List<VirtualNode> x = new ArrayList<>();
  private final List<VirtualNode> y = new ArrayList<>();

  /** Starts two clusters, x and y. Each uses its first member's IP address as the seed address. */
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
   * Verifies that reusing an address doesn't merge the clusters, unless it is a seed's.
   *
   * @param afterMillis the delay before the address is reused, chosen so that the member is still
   *     suspect, is dead, or has been forgotten by SWIM
   */
  @ParameterizedTest
  @ValueSource(longs = {4_000, 20_000, 90_000})
  @Promise("M12")
  void two_clusters_stay_separate(long afterMillis) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = clusters(seed);
      x.get(3).crash(false);
      VirtualNode former = x.remove(3);
      simulation.run(Duration.ofMillis(afterMillis));
      VirtualNode successor = simulation.addNodeInPlaceOf(former, "y2");
      y.add(successor);
      successor.start(List.of(y.get(0).address().toString()));
      // Keep changing tags so that broadcasts containing member names are always in flight.
      for (int i = 0; i < 60; i++) {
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
  void a_cluster_at_the_address_of_a_seed_is_joined() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = clusters(seed);
      x.get(0).crash(false);
      simulation.run(Duration.ofSeconds(20));

      simulation.addNodeInPlaceOf(x.get(0), "y2").start(List.of(y.get(0).address().toString()));

      Agreement agreement = new Agreement(simulation);
      simulation.runUntil(agreement::holds, Duration.ofSeconds(20));
      assertThat(agreement.difference()).as("seed " + seed).isEmpty();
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
      // The successor has no seeds, so the other members must find it.
      simulation.addNodeInPlaceOf(x.get(0), "successor").start(List.of());
      Agreement agreement = new Agreement(simulation);
      simulation.runUntil(agreement::holds, Duration.ofSeconds(20));
      assertThat(agreement.difference()).as("seed " + seed).isEmpty();
    }
  }
}
