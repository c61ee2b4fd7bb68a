package io.paceline.kubernetes;

import java.util.List;
import java.util.Set;

/**
 * A snapshot of the agent's view at the start of a reconciliation pass. This is the input to {@link
 * PodPlanner}.
 *
 * @param nowNanos the current {@link System#nanoTime}
 * @param joined whether the member has received the catalog from its peers
 * @param own the agent's own node
 * @param standIns the other nodes that the agent watches
 * @param registered the IDs of the instances that this agent has registered for all of these nodes
 */
record PodFacts(
    long nowNanos,
    Phase phase,
    boolean joined,
    NodeAgents agents,
    Node own,
    List<Node> standIns,
    Set<String> registered) {

  /** The agent's progress through a graceful shutdown. */
  enum Phase {
    RUNNING,
    /** The agent is waiting for other agents to take over its pods. */
    HANDING_OVER,
    /**
     * The agent has stopped waiting for a takeover. Any instances still registered will no longer
     * be updated.
     */
    EXITING
  }

  /** The state of the agent's copy of a node's pod list. */
  enum Listing {
    /** The first list has not arrived yet. */
    NONE,
    /** The API server has been unreachable for longer than the grace period. */
    STALE,
    CURRENT
  }

  /** Another agent's progress in taking over a node. */
  enum Takeover {
    NONE,
    /**
     * The other agent has announced that it serves the node, but some of its instances have not
     * been replicated here yet.
     */
    ANNOUNCED,
    /** The other agent has a copy of every instance that this agent registered for the node. */
    COPIED
  }

  /**
   * A Kubernetes node whose pods the agent watches.
   *
   * @param running whether its kubelet is considered to be running
   * @param deleted whether the API server has reported that the node does not exist
   * @param services the services from its last known pod list
   */
  record Node(
      String name,
      boolean running,
      boolean deleted,
      Listing listing,
      Takeover takeover,
      List<PodService> services) {}
}
