package io.paceline.simulator;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.engine.DefaultGossipEngine;
import io.paceline.gossip.internal.engine.EngineConfig;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.engine.Outbox;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.gossip.internal.replication.CatalogFormat;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.swim.SwimMember;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Starts a large cluster in which every node already knows all the others. This avoids the n²
 * broadcasts it would take for n nodes to join one by one before anything could be measured. Member
 * records are shared by all engines.
 */
public final class ConvergedStart implements Engines {
  private static final Map<String, String> TAGS =
      Map.of(CatalogTags.PROTOCOL, Integer.toString(CatalogFormat.VERSION));
  private static final Bytes META = DefaultGossipEngine.meta(TAGS);

  /** The initial members. Cleared after startup, so that later nodes have to join normally. */
  private @Nullable PreloadedMembers members;

  private boolean authenticated;

  ConvergedStart() {}

  /** Creates a converged cluster of running nodes named n0, n1 and so on. */
  public static Simulation cluster(long seed, SimulationOptions options, int nodes) {
    ConvergedStart start = new ConvergedStart();
    Simulation simulation = new Simulation(seed, options, start);
    start.run(simulation, nodes);
    return simulation;
  }

  /** Creates a converged cluster whose nodes trust each other as if they shared a gossip key. */
  public static Simulation authenticated(long seed, SimulationOptions options, List<String> names) {
    ConvergedStart start = new ConvergedStart();
    start.authenticated = true;
    Simulation simulation = new Simulation(seed, options, start);
    start.run(simulation, names);
    return simulation;
  }

  /** Adds and starts nodes in a simulation that uses this object as its engine factory. */
  void run(Simulation simulation, int nodes) {
    run(simulation, IntStream.range(0, nodes).mapToObj(i -> "n" + i).toList());
  }

  private void run(Simulation simulation, List<String> names) {
    names.forEach(simulation::addNode);
    members =
        new PreloadedMembers(
            simulation.nodes().stream().map(ConvergedStart::member).toList(), TAGS);
    simulation.nodes().forEach(node -> node.start(List.of()));
    members = null;
  }

  private static SwimMember member(VirtualNode node) {
    return new SwimMember(
        node.name(), node.address(), META, Versions.SERF, 1, SwimState.ALIVE, node.localNanos());
  }

  @Override
  public GossipEngine create(
      Simulation simulation, VirtualNode node, long lastEpoch, SeededRandom random, Outbox outbox) {
    EngineConfig config =
        Engines.config(simulation, node, lastEpoch).authenticated(authenticated).build();
    return Engines.layered(simulation, config, random, outbox);
  }

  @Override
  public void start(GossipEngine engine, long nowNanos) {
    if (members == null) {
      engine.start(nowNanos);
    } else {
      members.start(engine, nowNanos);
    }
  }
}
