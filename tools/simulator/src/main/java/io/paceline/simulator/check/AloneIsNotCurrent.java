package io.paceline.simulator.check;

import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node with seeds denies nothing while it looks for its first peer (rule F3). Its
 * catalog may become current without a peer only after 28 s.
 */
public final class AloneIsNotCurrent implements Checker {
  private static final Duration WAIT = Duration.ofSeconds(28);

  private static final class Search {
    /** When the node began to look for a peer, or null if it is not looking. */
    @Nullable Long sinceNanos;
  }

  private final Simulation simulation;
  private final PerNode<Search> searches = new PerNode<>(Search::new);

  public AloneIsNotCurrent(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    searches.forget(node);
  }

  @Override
  public void onCommand(VirtualNode node, Command command) {
    if (command instanceof Command.ExpectCluster expected && expected.hasSeeds()) {
      searches.of(node).sinceNanos = node.localNanos();
    }
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    if (!event.member().name().equals(node.name())) {
      searches.forget(node);
    }
  }

  @Override
  public void onSettled(VirtualNode node) {
    Long sinceNanos = searches.of(node).sinceNanos;
    if (sinceNanos != null
        && node.localNanos() - sinceNanos < WAIT.toNanos()
        && node.catalog().freshness().isCurrent()) {
      throw simulation.broken(node, "is current, although it has only begun to look for a peer");
    }
  }
}
