package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.KeyOperation;
import io.paceline.simulator.Forger;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.ForgeriesHeal;
import io.paceline.simulator.check.ReachableIsNotHidden;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import io.paceline.testing.Randomized;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * One member forges every field of every message while the others update their services and
 * restart. A replayed seed prints its trace.
 */
final class ForgeryTest {
  private static final int ATTACK_SECONDS = 20;

  @Randomized(rounds = 2, firstSeed = 1, budgetSeconds = 20)
  @Promise({"G10", "M16"})
  void the_cluster_converges_within_a_minute_of_the_last_forged_message(long seed) {
    new Run(seed).run();
  }

  private static final class Run {
    private final SeededRandom random;
    private final Simulation simulation;

    Run(long seed) {
      random = new SeededRandom(seed);
      simulation =
          new Simulation(
              seed,
              SimulationOptions.lan()
                  .withDataDirectories(seed % 4 != 0)
                  .withTrace(RandomSeed.replayed().isEmpty() ? null : System.out::println));
    }

    void run() {
      ForgeriesHeal checker = new ForgeriesHeal(simulation);
      simulation.watch(new ReachableIsNotHidden(simulation));
      for (int i = random.nextInt(4, 10); i > 0; i--) {
        simulation.addNode("n" + i);
      }
      Forger forger = simulation.corrupt(simulation.node("n1"));
      simulation.nodes().forEach(this::start);
      causeEveryKindOfMessage(forger);
      assertThat(forger.kinds())
          .contains("PING", "INDIRECT_PING", "ACK", "NACK", "ALIVE", "SUSPECT", "DEAD", "PUSH_PULL")
          .contains("serf 0", "serf 1", "serf 3", "serf 4", "serf 5", "serf 9")
          .contains("catalog 1", "catalog 2", "catalog 3", "catalog 4", "catalog 5");

      forger.attack(1 << random.nextInt(4, 11), Duration.ofSeconds(ATTACK_SECONDS));
      for (int second = 0; second < ATTACK_SECONDS; second++) {
        change(anyNode());
        simulation.run(Duration.ofSeconds(1));
      }
      checker.verify();

      start(simulation.addNode("late"));
      checker.verify();

      simulation.nodes().forEach(node -> node.crash(true));
      simulation.nodes().forEach(this::start);
      checker.verify();
    }

    private void causeEveryKindOfMessage(Forger forger) {
      simulation.run(Duration.ofSeconds(3));
      simulation
          .nodes()
          .forEach(node -> node.command(new Command.FireEvent(0, "deploy", Bytes.EMPTY)));
      anyNode().command(new Command.OperateKeys(0, KeyOperation.LIST, Bytes.EMPTY));
      forger.sendSerfQuery(simulation.node("n3"));
      simulation.node("n2").command(new Command.Leave());
      simulation.run(Duration.ofSeconds(10));
      start(simulation.node("n2"));
      simulation.node("n3").crash(false);
      simulation.run(Duration.ofSeconds(10));
      start(simulation.node("n3"));
      simulation.run(Duration.ofSeconds(3));
    }

    private void change(VirtualNode node) {
      switch (random.nextInt(12)) {
        case 0 -> {
          node.crash(true);
          start(node);
        }
        case 1, 2 -> node.command(new Command.SetTags(Map.of("v", "" + random.nextInt(100))));
        case 3, 4 -> node.command(new Command.Deregister("s" + random.nextInt(3)));
        case 5, 6, 7, 8 -> register(node);
        default -> {}
      }
    }

    /**
     * Starts a node with zero to two services. Zero covers the case of a member that publishes no
     * log.
     */
    private void start(VirtualNode node) {
      node.start(List.of("n1", "n2", "n3"));
      for (int i = random.nextInt(3); i > 0; i--) {
        register(node);
      }
    }

    private void register(VirtualNode node) {
      node.command(
          new Command.Register(
              InstanceBuilder.of("s" + random.nextInt(3))
                  .node(node.name())
                  .port(random.nextInt(1, 1000))
                  .build()));
    }

    private VirtualNode anyNode() {
      return simulation.nodes().get(random.nextInt(simulation.nodes().size()));
    }
  }
}
