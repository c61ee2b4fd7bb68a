package io.paceline.kubernetes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The actions that an agent takes in one reconciliation pass. This is the output of {@link
 * PodPlanner}.
 *
 * @param next the state for the next pass
 * @param forceLeave the failed members whose nodes were deleted from Kubernetes
 * @param wanted the services that the registry should contain; absent if the registry must be left
 *     unchanged
 * @param inherit whether to first replace persisted instances with a stand-in's newer copies
 * @param served the nodes that the agent announces in its tag
 * @param incomplete the services to mark as incomplete, regardless of the registry's contents
 * @param stale whether to also mark all services still registered after the pass as incomplete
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

  /** How the agent handles the pods on its own node. */
  enum Role {
    /** The agent cannot serve the node, but keeps the instances until another agent takes over. */
    HOLDING,
    /** The agent registers the pods and keeps them up to date. */
    SERVING,
    /**
     * The agent has deregistered its node's instances and will not register any until it can serve
     * the node again.
     */
    RELEASED
  }

  /** The condition under which the agent finishes its handover and exits. */
  enum Exit {
    NOT_REQUESTED,
    /** The agent exits as soon as the registry holds no more pods. */
    WHEN_EMPTY,
    /** The agent exits immediately, because no other agent can take over. */
    NOW
  }

  /**
   * The nodes that this agent should keep or start watching as a stand-in. It stops standing in for
   * all others.
   */
  record StandIns(Set<String> keep, Set<String> start) {}

  /**
   * The state carried over between reconciliation passes.
   *
   * @param hasServed whether the agent has served its own node since startup
   * @param storedServices the services restored from disk, which are kept until the first
   *     reconciliation
   * @param takenOverAtNanos the time at which another agent's takeover was first observed, keyed by
   *     node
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
