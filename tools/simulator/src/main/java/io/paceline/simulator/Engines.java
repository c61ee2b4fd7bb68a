package io.paceline.simulator;

import io.paceline.gossip.internal.engine.DefaultGossipEngine;
import io.paceline.gossip.internal.engine.EngineConfig;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.engine.Outbox;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.swim.MessageSizer;
import java.time.Instant;
import java.util.Map;

/** A factory that creates an engine each time a node starts. */
@FunctionalInterface
interface Engines {
  /**
   * Creates an engine for the node.
   *
   * @param lastEpoch the catalog's epoch in the node's previous run, or 0 if it was not persisted
   */
  GossipEngine create(
      Simulation simulation, VirtualNode node, long lastEpoch, SeededRandom random, Outbox outbox);

  /** Starts an engine created by this factory. */
  default void start(GossipEngine engine, long nowNanos) {
    engine.start(nowNanos);
  }

  /** Creates the unmodified production engine. */
  static GossipEngine production(
      Simulation simulation, VirtualNode node, long lastEpoch, SeededRandom random, Outbox outbox) {
    return layered(simulation, config(simulation, node, lastEpoch).build(), random, outbox);
  }

  /** Returns a configuration builder for the node's engine. */
  static EngineConfig.Builder config(Simulation simulation, VirtualNode node, long lastEpoch) {
    return EngineConfig.builder(
            node.name(),
            node.address(),
            node.tuning().addedTo(Map.of()),
            simulation.options().swim())
        .lastEpoch(lastEpoch)
        .startTime(Instant.EPOCH.plus(simulation.now()));
  }

  /** Creates the production engine with a custom configuration. */
  static GossipEngine layered(
      Simulation simulation, EngineConfig config, SeededRandom random, Outbox outbox) {
    return new DefaultGossipEngine(
        config,
        new Sizer(simulation.network().wire()),
        random,
        null,
        outbox,
        simulation.node(config.name()).heap());
  }

  /** Reports message sizes for the simulation's wire mode. */
  record Sizer(Wire wire) implements MessageSizer {
    @Override
    public int bytes(Message message) {
      return wire.bytes(message);
    }

    @Override
    public int maxPacketBytes() {
      return Wire.MAX_DATAGRAM_BYTES - wire.overheadBytes();
    }
  }
}
