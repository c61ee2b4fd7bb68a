package io.paceline.kubernetes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an agent does in one pass. This is the output of {@link PodPlanner}.
 *
 * @param next the state that the next pass starts from
 * @param forceLeave the failed members whose nodes were deleted from Kubernetes
 * @param wanted the services that the registry should hold; absent if the registry must be left
 *     unchanged
 * @param inherit whether stored instances are first replaced by a stand-in's newer copies
 * @param served the nodes that the agent announces in its tag
 * @param incomplete the services to mark as incomplete, regardless of what the registry holds
 * @param stale whether to also mark every service that has an instance left after the pass
 */
record PodPlan(
    State next,
    StandIns standIns,
    List<String> forceLeave,
    Optional<List<PodService>> wanted,
    boolean inherit,
    Set<String> served,
    Set<String> incomplete,
    boolean stale,
    Exit exit) {

  /** What the agent does with the pods of its own node. */
  enum Role {
    /** The agent cannot serve the node, but keeps the instances until another agent takes over. */
    HOLDING,
    /** The agent registers the pods and keeps them up to date. */
    SERVING,
    /**
     * The agent has released the instances and registers none until it can serve the node again.
     */
    RELEASED
  }

  /** When the handover ends, so that the agent can exit. */
  enum Exit {
    NOT_REQUESTED,
    /** The agent exits as soon as the registry holds no more pods. */
    WHEN_EMPTY,
    /** The agent exits immediately, because no other agent can take over. */
    NOW
  }

  /** The other nodes to keep watching and to start watching. All remaining nodes are dropped. */
  record StandIns(Set<String> keep, Set<String> start) {}

  /**
   * What an agent remembers between passes.
   *
   * @param hasServed whether it has served its own node since startup
   * @param storedServices the services that the agent restored from disk. They are kept until the
   *     first reconciliation
   * @param takenOverAtNanos for each node that another agent has taken over, the time at which the
   *     takeover was first seen
   */
  record State(
      Role role,
      boolean hasServed,
      Set<String> storedServices,
      Map<String, Long> takenOverAtNanos) {
    static State atStartup(Set<String> storedServices) {
      return new State(Role.HOLDING, false, storedServices, Map.of());
    }
  }
}
