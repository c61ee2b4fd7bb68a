package io.paceline.gossip.swim;

/**
 * An addition to SWIM that the simulator can switch off, to measure its effect. A real node uses
 * all of them. With only the first three, the engine follows memberlist's rules.
 */
public enum Mechanism {
  /** Lifeguard section IV-A: nacks, and probes that last longer while local health is degraded. */
  LHA_PROBE,
  /** Lifeguard section IV-B: a suspicion starts long, and confirmations shorten it. */
  LHA_SUSPICION,
  /** Lifeguard section IV-C: a ping to a suspect carries the suspicion. */
  BUDDY_SYSTEM,
  /** Rule M4: suspicions are resent before they expire, and stale ones get the refutation. */
  SUSPICION_REMINDERS,
  /** Rule M4: a suspect is probed out of turn. */
  EARLY_PROBES,
  /** Rule M8: a ping from an unknown or dead member triggers a push/pull. */
  UNKNOWN_PINGERS,
  /** Rule M7: the first broadcast after an idle interval does not wait for a tick. */
  IMMEDIATE_GOSSIP,
  /** Rules M8 and M19: a burst of joins triggers a push/pull, and gossip targets rotate. */
  JOIN_BURSTS,
  /** Rule M3: the member that has been silent longest is probed next. */
  LONGEST_SILENT_FIRST,
  /** Rule M13: peers are checked for a blocked protocol. */
  PATH_CHECKS,
  /** Rule M12: a suspect or dead member receives only its own state. */
  ADDRESS_REUSE_GUARD,
  /** Rule M9: a dead member is alive again only after an ack. */
  VERIFIED_RETURN,
  /** Rule M5: a member that lags behind its input repeats a suspicion instead of ending it. */
  LAG_AWARE_SUSPICION,
  /** Rule S1: members watch each other through idle connections, and report crashes. */
  CRASH_WATCHES,
  /** Rule M6: a death without warning waits for a refutation; an isolated member announces none. */
  REFUTABLE_DEATHS
}
