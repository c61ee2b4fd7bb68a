package io.paceline.simulator;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.engine.EngineEvent;
import io.paceline.gossip.message.Message;
import java.util.List;

/**
 * One invariant of the protocol, checked throughout a simulation. It throws {@link
 * InvariantViolation} on a violation, changes nothing, and is called on the simulation's thread,
 * never within an engine's transition (except for {@link #onSent}, which must not look into the
 * engine).
 */
public interface Checker {
  /** A node starts, or starts again after a crash: a new engine that knows nothing. */
  default void onStarted(VirtualNode node) {}

  /** A node is about to go down; its engine may be asked a last time. */
  default void onStopping(VirtualNode node) {}

  /** A node sends a packet. */
  default void onSent(VirtualNode node, List<Message> parts) {}

  /** The node's next input is a packet or a message of a stream. */
  default void onReceiving(VirtualNode node) {}

  /** The node's engine accepted a command; called before the resulting events. */
  default void onCommand(VirtualNode node, Command command) {}

  /** The node's engine emitted a membership event during its last input. */
  default void onMembership(VirtualNode node, MembershipEvent event) {}

  /** The node's engine emitted an event of any kind during its last input. */
  default void onEvent(VirtualNode node, EngineEvent event) {}

  /** The catalog that a node shows changed in its last input. */
  default void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {}

  /** The node's last input is complete, and all its effects were reported. */
  default void onSettled(VirtualNode node) {}

  /** Called after each virtual second, for checks across all nodes. */
  default void onSecond(Simulation simulation) {}
}
