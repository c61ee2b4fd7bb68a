package io.paceline.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.MessageType;
import io.paceline.simulator.check.Agreement;
import io.paceline.simulator.check.NoFalseFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConvergedStartTest {
  private static final int NODES = 50;

  private final ConvergedStart start = new ConvergedStart();
  private final Simulation simulation = new Simulation(1, SimulationOptions.lan(), start);
  private final List<String> peerEvents = new ArrayList<>();

  @BeforeEach
  void start() {
    simulation.watch(new NoFalseFailures(simulation));
    simulation.watch(
        new Checker() {
          @Override
          public void onSent(VirtualNode node, List<Message> parts) {
            for (Message part : parts) {
              if (part.type() == MessageType.ALIVE && !((Alive) part).node().equals(node.name())) {
                peerEvents.add(node + " tells of " + part);
              }
            }
          }
        });
    start.run(simulation, NODES);
  }

  @Test
  void all_members_know_each_other_at_the_start() {
    assertThat(simulation.now()).isZero();
    assertThat(new Agreement(simulation).difference()).isEmpty();
    assertThat(simulation.node("n7").members()).hasSize(NODES);
  }

  @Test
  void the_cluster_stays_converged_without_broadcasts() {
    simulation.run(Duration.ofMinutes(2));
    assertThat(new Agreement(simulation).difference()).isEmpty();
    assertThat(peerEvents).isEmpty();
  }

  @Test
  void engines_share_the_members_that_have_not_changed() {
    simulation.run(Duration.ofSeconds(10));
    VirtualNode one = simulation.node("n1");
    VirtualNode other = simulation.node("n2");
    assertThat(one.member("n7")).containsSame(other.member("n7").orElseThrow());
    assertThat(one.catalog().node("n7")).containsSame(other.catalog().node("n7").orElseThrow());
  }
}
