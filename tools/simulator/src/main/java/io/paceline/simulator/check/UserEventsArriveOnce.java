package io.paceline.simulator.check;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks that no node delivers a user event twice between restarts, or one that was never fired.
 * Events are identified by name and payload, so a test must not fire duplicates.
 */
public final class UserEventsArriveOnce implements Checker {
  private record Key(String name, Bytes payload) {}

  private final Simulation simulation;
  private final Set<Key> fired = new HashSet<>();
  private final PerNode<Set<Key>> delivered = new PerNode<>(HashSet::new);

  public UserEventsArriveOnce(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    delivered.forget(node);
  }

  @Override
  public void onCommand(VirtualNode node, Command command) {
    if (command instanceof Command.FireEvent fire) {
      fired.add(new Key(fire.name(), fire.payload()));
    }
  }

  @Override
  public void onEvent(VirtualNode node, EngineEvent event) {
    if (event instanceof EngineEvent.UserEventReceived received) {
      UserEvent userEvent = received.event();
      Key key = new Key(userEvent.name(), userEvent.payload());
      if (!fired.contains(key)) {
        throw simulation.broken(node, "receives an event that was never fired: " + userEvent);
      }
      if (!delivered.of(node).add(key)) {
        throw simulation.broken(node, "receives an event twice: " + userEvent);
      }
    }
  }
}
