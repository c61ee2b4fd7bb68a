package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.serf.KeyOperation;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryDeliveryTest {
  private static final int QUERIES = 300;

  /** Gossip is weakest just below ten members, where each member sends a query only four times. */
  @ParameterizedTest(name = "{0} members")
  @ValueSource(ints = {7, 9})
  @Promise("M22")
  void without_loss_every_key_query_reaches_every_member(int members) {
    Simulation simulation =
        Scenario.cluster(members, 1, SimulationOptions.lan()).converge().simulation();
    List<Integer> responses = new ArrayList<>();
    simulation.watch(
        new Checker() {
          @Override
          public void onEvent(VirtualNode node, EngineEvent event) {
            if (event instanceof EngineEvent.KeysOperated finished) {
              responses.add(finished.report().responded().size());
            }
          }
        });

    for (int i = 0; i < QUERIES; i++) {
      int asked = i + 1;
      VirtualNode sender = simulation.nodes().get(i % members);
      sender.command(new Command.OperateKeys(i, KeyOperation.LIST, Bytes.EMPTY));
      simulation.runUntil(() -> responses.size() == asked, Duration.ofMinutes(1));
    }

    assertThat(responses)
        .as("responses per query with seed %s", simulation.seed())
        .hasSize(QUERIES)
        .filteredOn(count -> count != members)
        .isEmpty();
  }
}
