package io.paceline.consul.internal.reap;

import io.paceline.catalog.HealthStatus;

/**
 * Decides what happens to an orphan: a node whose process may have stopped.
 *
 * <p>Marking a node critical ends its sessions and releases their locks, which can't be undone. Any
 * report from gossip may be mistaken or forged, even a leave, so gossip alone must never do that to
 * an owner that is running and can reach Consul (promise C1). After every report, the node first
 * gets a warning, which such an owner refutes by registering again. A node whose session has ended
 * needs no warning.
 *
 * <p>The methods are pure functions. Each inspection of an orphan applies them in this order:
 *
 * <ol>
 *   <li>{@link #sessionRule} says what it means if the owner still has its session.
 *   <li>{@link #action} says what to do with the node, as the leader has it. An orphan without a
 *       node is forgotten.
 * </ol>
 */
final class ReapStrategy {
  private ReapStrategy() {}

  /** What gossip has reported about a node's current registration. */
  enum Report {
    FAILED,
    /** The member has left the cluster, or has stopped using Consul. */
    LEFT,
    /**
     * Gossip has reported nothing that we trust. A failure does not count while this member seems
     * isolated, or if too many members failed at once. No report counts once the owner has
     * registered again.
     */
    NONE
  }

  // 1. Does a session protect the node?

  enum SessionRule {
    /** With a session, the owner is running, and the orphan is forgotten. */
    DECIDES,
    /**
     * With a session, the action waits. This member is starting or has been paused, so it may have
     * missed the owner's refutation in gossip.
     */
    POSTPONES,
    /** The session is not read, because it outlives its process by up to twice its TTL. */
    IGNORED
  }

  static SessionRule sessionRule(Report report, boolean gossipIsCurrent) {
    return switch (report) {
      case NONE -> SessionRule.DECIDES;
      case FAILED -> gossipIsCurrent ? SessionRule.IGNORED : SessionRule.POSTPONES;
      case LEFT -> SessionRule.IGNORED;
    };
  }

  // 2. What happens to the node?

  /**
   * What is known about an orphan's node.
   *
   * @param isNewVersion whether this is the first read of the node, or the owner has registered
   *     again since the last one
   * @param mayBeRunning whether a session {@linkplain SessionRule#POSTPONES postpones} the action,
   *     or gossip has reported on the member again during the inspection
   * @param liveness the status of the liveness check
   * @param hadTimeToRefute whether this reaper has seen or written the warning, and has then waited
   *     5 s without a failed request
   * @param isRemovalDue whether we have known this version for about ten minutes, or for 5 s if the
   *     member has left
   * @param isRecovering whether Consul is in the {@code RecoveryPeriod} after an outage, in which
   *     running owners may not have restored their sessions yet
   */
  record NodeFacts(
      Report report,
      boolean isNewVersion,
      boolean mayBeRunning,
      HealthStatus liveness,
      boolean hadTimeToRefute,
      boolean isRemovalDue,
      boolean isRecovering) {}

  enum Action {
    /**
     * Wait for this reaper's turn: 1 to 2 s, and 3 s for each reaper ahead of it. The owner may
     * still refute the failure in gossip, or open its session.
     */
    AWAIT_TURN,
    /** Inspect the orphan again in 3 s. */
    POSTPONE,
    /** Set the liveness check to warning, and give the owner 5 s to refute it. */
    WARN,
    AWAIT_RECOVERY,
    MARK_CRITICAL,
    AWAIT_REMOVAL,
    REMOVE
  }

  static Action action(NodeFacts node) {
    if (node.isNewVersion()) {
      return Action.AWAIT_TURN;
    }
    if (node.mayBeRunning()) {
      return Action.POSTPONE;
    }
    if (node.liveness() == HealthStatus.CRITICAL) {
      return node.isRemovalDue() ? afterRecovery(node, Action.REMOVE) : Action.AWAIT_REMOVAL;
    }
    boolean isUnrefuted = node.liveness() == HealthStatus.WARNING && node.hadTimeToRefute();
    return node.report() == Report.NONE || isUnrefuted
        ? afterRecovery(node, Action.MARK_CRITICAL)
        : Action.WARN;
  }

  private static Action afterRecovery(NodeFacts node, Action irreversible) {
    return node.isRecovering() ? Action.AWAIT_RECOVERY : irreversible;
  }
}
