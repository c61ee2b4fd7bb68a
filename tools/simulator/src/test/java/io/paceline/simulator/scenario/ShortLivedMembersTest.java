package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests members that constantly join and leave, such as spot instances and batch jobs. */
class ShortLivedMembersTest {
  private static final int SEEDS = 2;
  private static final int SHORT_LIVED = 100;
  private static final int AT_ONCE = 10;
  private static final List<String> LONG_LIVED = List.of("a", "b", "c", "d");

  @Test
  void a_minute_after_the_last_has_gone_a_crash_is_detected_as_fast_as_before() {
    Duration before = Duration.ZERO;
    Duration after = Duration.ZERO;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = new Simulation(seed, SimulationOptions.lan());
      LONG_LIVED.forEach(name -> simulation.addNode(name).start(List.of("a", "b")));
      converge(simulation);
      before = before.plus(detectionTime(simulation));
      comeAndGo(simulation);
      simulation.run(Duration.ofMinutes(1));
      after = after.plus(detectionTime(simulation));
    }
    assertThat(after).isLessThan(before.multipliedBy(3).dividedBy(2));
  }

  private static void converge(Simulation simulation) {
    Agreement agreement = new Agreement(simulation);
    assertThat(simulation.runUntil(agreement::holds, Duration.ofMinutes(1))).isTrue();
    simulation.run(Duration.ofSeconds(10));
  }

  /**
   * Crashes a member and measures how long all the others take to detect it. Restarts the member
   * before returning.
   */
  private static Duration detectionTime(Simulation simulation) {
    VirtualNode crashed = simulation.node("d");
    crashed.crash(false);
    Duration start = simulation.now();
    boolean detected =
        simulation.runUntil(
            () -> LONG_LIVED.subList(0, 3).stream().allMatch(name -> isFailed(simulation, name)),
            Duration.ofMinutes(2));
    assertThat(detected).isTrue();
    Duration taken = simulation.now().minus(start);
    crashed.start(List.of("a"));
    converge(simulation);
    return taken;
  }

  private static boolean isFailed(Simulation simulation, String name) {
    return simulation.node(name).member("d").orElseThrow().status() == MemberStatus.FAILED;
  }

  private static void comeAndGo(Simulation simulation) {
    List<VirtualNode> nodes = new ArrayList<>();
    for (int i = 0; i < SHORT_LIVED; i++) {
      VirtualNode node = simulation.addNode("spot" + i);
      node.start(List.of("a"));
      nodes.add(node);
      simulation.run(Duration.ofMillis(50));
      if (i >= AT_ONCE) {
        nodes.get(i - AT_ONCE).command(new Command.Leave());
      }
    }
    nodes
        .subList(SHORT_LIVED - AT_ONCE, SHORT_LIVED)
        .forEach(node -> node.command(new Command.Leave()));
    simulation.run(Duration.ofSeconds(10));
    assertThat(nodes).noneMatch(VirtualNode::isUp);
  }
}
