package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a seed hostname that resolves to all members, like a Kubernetes headless service. */
class SeedNamesTest {
  private static final int SEEDS = 2;
  private static final String NAME = "peers";

  private static List<VirtualNode> start(Simulation simulation, String prefix, int size) {
    List<VirtualNode> nodes = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      nodes.add(simulation.addNode(prefix + i));
    }
    nodes.forEach(node -> node.start(List.of(NAME)));
    return nodes;
  }

  private static void requireWhole(Simulation simulation, Duration bound) {
    Agreement agreement = new Agreement(simulation);
    simulation.runUntil(agreement::holds, bound);
    assertThat(agreement.difference()).as("seed " + simulation.seed()).isEmpty();
  }

  @Test
  void members_whose_name_first_lists_only_themselves_join_when_it_lists_all() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      simulation.dns(NAME, List::of);
      start(simulation, "n", 5);
      simulation.run(Duration.ofMinutes(10));
      assertThat(new Agreement(simulation).holds()).as("each is alone").isFalse();
      simulation.dns(NAME, node -> simulation.nodes());
      requireWhole(simulation, Duration.ofSeconds(25));
    }
  }

  @Test
  void a_member_whose_network_is_up_late_joins_though_the_name_lists_itself() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      simulation.dns(NAME, node -> simulation.nodes());
      List<VirtualNode> nodes = start(simulation, "n", 5);
      simulation.split(List.of(nodes.subList(0, 1), nodes.subList(1, 5)));
      simulation.run(Duration.ofMinutes(10));
      simulation.heal();
      requireWhole(simulation, Duration.ofSeconds(10));
    }
  }

  /**
   * The hostname resolves to live members of both groups, but the groups have never been in
   * contact.
   */
  @Test
  void groups_that_never_met_become_one_cluster() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      simulation.dns(NAME, node -> simulation.nodes());
      List<VirtualNode> nodes = start(simulation, "n", 6);
      simulation.split(List.of(nodes.subList(0, 3), nodes.subList(3, 6)));
      simulation.run(Duration.ofMinutes(10));
      simulation.heal();
      requireWhole(simulation, Duration.ofSeconds(60));
    }
  }

  @Test
  void seeds_that_are_all_replaced_are_joined_by_the_members_that_remain() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      simulation.dns(NAME, node -> simulation.nodes().subList(0, 3));
      List<VirtualNode> nodes = start(simulation, "n", 5);
      requireWhole(simulation, Duration.ofMinutes(1));
      nodes.subList(0, 3).forEach(node -> node.crash(false));
      simulation.dns(NAME, node -> simulation.nodes().subList(5, 8));
      start(simulation, "new", 3);
      requireWhole(simulation, Duration.ofSeconds(40));
    }
  }
}
