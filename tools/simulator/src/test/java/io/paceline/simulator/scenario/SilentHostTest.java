package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.eligibility.InstanceSelector;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Checks in virtual time that callers soon stop using a host that lost power, and that a short
 * disturbance never leaves them without an instance. Each member has the only instance of a service
 * with its own name, and two members share the {@code pair} service.
 */
class SilentHostTest {
  private static final int SEEDS = 21;
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d", "e", "f");
  private static final String VICTIM = "f";
  private static final String PAIR = "pair";

  /** Covers the longest disturbance, and a suspicion timeout that starts at its end. */
  private static final Duration OBSERVED = Duration.ofSeconds(60);

  @Test
  @Promise("B1")
  void callers_skip_a_host_that_lost_power_before_it_is_declared_dead() {
    List<Duration> times = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = cluster(seed).simulation();
      Duration began = simulation.now();
      simulation.node(VICTIM).crash(/* systemAnswers= */ false);
      List<VirtualNode> survivors = simulation.nodes().stream().filter(VirtualNode::isUp).toList();

      simulation.runUntil(() -> survivors.stream().allMatch(n -> choices(n, PAIR) == 1), OBSERVED);

      times.add(simulation.now().minus(began));
      assertThat(survivors)
          .as("seed %d", seed)
          .allMatch(node -> node.catalog().service(PAIR).entries().size() == 2, "lists both")
          .allMatch(node -> choices(node, PAIR) == 1, "skips one of two")
          .allMatch(node -> choices(node, VICTIM) == 1, "keeps the last instance");
    }
    times.sort(null);
    assertThat(times.get(SEEDS / 2)).as("median of %s", times).isLessThan(Duration.ofSeconds(3));
  }

  @Test
  @Promise("B1")
  void no_lookup_is_empty_after_an_interruption_of_two_seconds() {
    int skipped =
        assertNeverEmpty(
            cluster -> {
              cluster.isolate(VICTIM);
              cluster.simulation().schedule(Duration.ofSeconds(2), cluster::heal);
            });
    assertThat(skipped).as("seeds with a confirmed suspicion").isPositive();
  }

  @Test
  @Promise("B1")
  void no_lookup_is_empty_after_a_pause_of_three_seconds() {
    int skipped =
        assertNeverEmpty(
            cluster -> {
              cluster.pause(VICTIM);
              cluster.simulation().schedule(Duration.ofSeconds(3), () -> cluster.resume(VICTIM));
            });
    assertThat(skipped).as("seeds with a confirmed suspicion").isPositive();
  }

  @Test
  @Promise("B1")
  void no_lookup_is_empty_while_a_tenth_of_the_packets_is_lost() {
    assertNeverEmpty(
        cluster -> {
          cluster.lose(0.1);
          cluster.simulation().schedule(Duration.ofSeconds(30), cluster::heal);
        });
  }

  /** Returns the number of seeds in which a caller skipped an instance for a while. */
  private static int assertNeverEmpty(Consumer<Scenario> disturbance) {
    int seedsWithSkips = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Scenario cluster = cluster(seed);
      Simulation simulation = cluster.simulation();
      disturbance.accept(cluster);
      Set<VirtualNode> skipping = new HashSet<>();
      // The condition is evaluated after every change, so no empty lookup can slip through.
      boolean wasEmpty =
          simulation.runUntil(
              () -> {
                simulation.nodes().stream()
                    .filter(n -> choices(n, PAIR) == 1)
                    .forEach(skipping::add);
                return simulation.nodes().stream().anyMatch(SilentHostTest::lacksAService);
              },
              OBSERVED);
      assertThat(wasEmpty).as("an empty lookup with seed %d", seed).isFalse();
      assertThat(simulation.nodes()).as("seed %d", seed).allMatch(n -> choices(n, PAIR) == 2);
      seedsWithSkips += skipping.isEmpty() ? 0 : 1;
    }
    return seedsWithSkips;
  }

  private static boolean lacksAService(VirtualNode member) {
    return choices(member, PAIR) == 0 || MEMBERS.stream().anyMatch(s -> choices(member, s) == 0);
  }

  private static Scenario cluster(int seed) {
    Scenario cluster = Scenario.cluster(MEMBERS, seed, SimulationOptions.lan(), step -> {});
    MEMBERS.forEach(member -> cluster.register(member, member, 80));
    cluster.register("e", PAIR, 81).register(VICTIM, PAIR, 81).converge();
    // Vary the phase of the probe timers.
    return cluster.hold(Duration.ofMillis(10_000 + seed * 137 % 1_000));
  }

  /** Returns the number of instances that the member's callers choose from. */
  private static int choices(VirtualNode member, String service) {
    return InstanceSelector.select(
            member.catalog().service(service).entries(),
            SelectionPolicy.DEFAULT,
            SelectionContext.at(Instant.EPOCH))
        .size();
  }
}
