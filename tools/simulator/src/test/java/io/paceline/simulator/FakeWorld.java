package io.paceline.simulator;

import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.Outbox;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A simulation with fake engines, for testing the network, nodes and checkers. */
final class FakeWorld {
  final Simulation simulation;
  private final Map<String, FakeEngine> engines = new LinkedHashMap<>();

  FakeWorld(NetworkOptions network) {
    this(SimulationOptions.lan().withNetwork(network));
  }

  FakeWorld(SimulationOptions options) {
    simulation =
        new Simulation(
            1,
            options,
            (all, node, epoch, random, out) -> {
              FakeEngine engine = new FakeEngine(node, out);
              engines.put(node.name(), engine);
              return engine;
            });
  }

  /** Adds a node and starts it. */
  VirtualNode up(String name) {
    VirtualNode node = simulation.addNode(name);
    node.start(List.of());
    return node;
  }

  /** Returns the engine created when the node last started. */
  FakeEngine engine(String name) {
    FakeEngine engine = engines.get(name);
    if (engine == null) {
      throw new IllegalStateException(name + " was never up");
    }
    return engine;
  }

  /** Runs an action while the node's engine is handling an input, as the contract requires. */
  void act(String name, Consumer<Outbox> act) {
    engine(name).onCommand = act;
    simulation.node(name).command(new Command.Leave());
  }
}
