package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the default settings on a high-latency network. */
final class DistantMembersTest {
  @Test
  void a_crash_is_hidden_within_a_second_among_100_members_that_are_130_ms_apart() {
    Simulation simulation = ConvergedStart.cluster(1, SimulationOptions.lan(), 100);
    simulation.nodes().forEach(node -> node.distance(Duration.ofMillis(65)));
    simulation.run(Duration.ofSeconds(3));
    simulation.node("n0").crashWithAddress();
    simulation.run(Duration.ofSeconds(1));
    assertThat(simulation.nodes())
        .filteredOn(VirtualNode::isUp)
        .allMatch(node -> node.member("n0").orElseThrow().crashed());
  }

  /** Simulates round-trip times of 270 to 540 ms with 2% packet loss. */
  @Test
  void lost_packets_and_reset_connections_cause_no_suspicion_and_no_warning() {
    NetworkOptions far =
        NetworkOptions.calm()
            .withDelay(Duration.ofMillis(135), Duration.ofMillis(2))
            .withLoss(0.02);
    Scenario scenario =
        Scenario.cluster(6, 1, SimulationOptions.lan().withNetwork(far))
            .converge()
            .hold(Duration.ofSeconds(20));
    scenario
        .simulation()
        .watch(
            new Checker() {
              @Override
              public void onMembership(VirtualNode node, SerfMemberEvent event) {
                assertThat(event.member().suspect()).isFalse();
              }

              @Override
              public void onEvent(VirtualNode node, EngineEvent event) {
                assertThat(event).isNotInstanceOf(EngineEvent.TransportBlocked.class);
              }
            });
    for (VirtualNode node : scenario.simulation().nodes()) {
      assertThat(node.resetWatches()).isPositive();
      scenario.hold(Duration.ofSeconds(30));
    }
  }
}
