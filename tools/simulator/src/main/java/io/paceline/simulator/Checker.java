package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import java.util.List;

/**
 * Checks one protocol invariant throughout a simulation and throws {@link InvariantViolation} if it
 * is violated. Implementations must not modify the simulation.
 *
 * <p>Callbacks run on the simulation thread, between engine state transitions. The exception is
 * {@link #onSent}, which runs during a transition and therefore must not inspect the engine.
 */
public interface Checker {
  /** Called when a node starts or restarts with a fresh engine. */
  default void onStarted(VirtualNode node) {}

  /** Called just before a node stops, while its engine can still be inspected. */
  default void onStopping(VirtualNode node) {}

  /** Called when a node sends a packet. */
  default void onSent(VirtualNode node, List<Message> parts) {}

  /** Called before a node receives a packet or a stream message. */
  default void onReceiving(VirtualNode node, List<Message> parts) {}

  /** Called when the node's engine has accepted a command, before the resulting events. */
  default void onCommand(VirtualNode node, Command command) {}

  /** Called for each membership event that the node's last input produced. */
  default void onMembership(VirtualNode node, SerfMemberEvent event) {}

  /** Called for each event of any kind that the node's last input produced. */
  default void onEvent(VirtualNode node, EngineEvent event) {}

  /** Called when the node's last input changed its catalog. */
  default void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {}

  /** Called once the node has processed an input and all effects have been reported. */
  default void onSettled(VirtualNode node) {}

  /** Called after each virtual second, for checks across all nodes. */
  default void onSecond(Simulation simulation) {}
}
