package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.engine.EngineEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The default settings with round trips of 270 to 540 ms, and 2 % loss. */
final class DistantMembersTest {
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
              public void onMembership(VirtualNode node, MembershipEvent event) {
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
