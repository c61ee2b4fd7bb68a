package io.paceline.gossip.swim;

/** The monotonic counters of the SWIM engine. */
public enum SwimCounter {
  /** Rounds that ended with the direct ack in time. */
  PROBES_ACKED,
  /** Rounds that ended with a late or indirect ack. */
  PROBES_ACKED_INDIRECTLY,
  /** Rounds acked only over TCP, which indicates UDP loss between this node and the member. */
  PROBES_ACKED_BY_TCP,
  /** Rounds without any ack. */
  PROBES_FAILED,
  /** Probes out of turn, because a call to one of the member's instances failed. */
  PROBES_REQUESTED,
  /** Members that became suspect. */
  SUSPICIONS_RAISED,
  /** Suspects that proved to be alive. */
  SUSPICIONS_REFUTED,
  /** Watches that the watched peer has accepted, including renewals. */
  WATCHES_OPENED,
  /** Watches that ended without a leave, through a crash or a fault of the network. */
  WATCHES_BROKEN,
  /** Watches of peers that were closed, because there were too many. */
  WATCHES_EVICTED,
  /** Broken watches and crash reports that an ack of the member disproved. */
  CRASHES_DISPROVED,
  /** Crash reports that were not checked, because too many arrived. */
  CRASH_REPORTS_REFUSED,
  /** Members whose instances were hidden on evidence of a crash. */
  CRASHES,
  /** Claims about the local member that it had to refute. */
  REFUTATIONS,
  /** Members declared dead, by this node or by a peer. */
  DEATHS,
  /** Members that left gracefully. */
  LEAVES,
  /** Implausible alive messages: see {@link SwimLimits}. */
  IMPLAUSIBLE_CLAIMS,
  /** Members that were asked for their incarnation, which only forged claims make necessary. */
  INCARNATIONS_CHECKED,
  /** Claims of a known name at another address that were rejected. */
  CONFLICTS,
  /** Claims about members that the allow-list or the accept hook rejected. */
  CLAIMS_REFUSED,
  /** Incoming or outgoing joins that the merge hook rejected. */
  MERGES_REFUSED,
  /** New members rejected because the table is full. */
  MEMBERS_REFUSED,
  /** New names dropped without a ping, because too many arrived at once. */
  UNVERIFIED_MEMBERS_REFUSED,
  /** New names dropped because they did not ack in time. */
  UNVERIFIED_MEMBERS_EXPIRED,
  /** Indirect ping requests rejected because there were too many. */
  INDIRECT_PINGS_REFUSED,
  /** Pauses of this process that lasted as long as a probe may take. */
  STALLS
}
