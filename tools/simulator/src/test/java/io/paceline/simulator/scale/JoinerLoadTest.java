package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JoinerLoadTest {
  @Test
  void few_of_five_hundred_members_ping_a_joiner_without_a_key() {
    Simulation simulation = ConvergedStart.cluster(1, SimulationOptions.lan(), 500);
    VirtualNode joiner = simulation.addNode("joiner");
    List<VirtualNode> pingers = new ArrayList<>();
    simulation.watch(
        new Checker() {
          @Override
          public void onSent(VirtualNode node, List<Message> parts) {
            if (parts.get(0) instanceof Ping ping && ping.node().equals("joiner")) {
              pingers.add(node);
            }
          }
        });
    joiner.start(List.of("n0"));
    simulation.run(Duration.ofSeconds(3));
    assertThat(simulation.nodes()).allMatch(node -> node.member("joiner").isPresent());
    assertThat(pingers.size()).isBetween(1, 30);
  }
}
