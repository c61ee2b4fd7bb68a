package io.paceline.gossip.swim;

/** The kind of software that a member runs, as indicated by its tags. */
public enum MemberKind {
  /** Serf, Consul, or another program that is built on memberlist. */
  MEMBERLIST,
  /** A Paceline agent. Its services outlive its process, so it is not watched. */
  AGENT,
  /** Paceline inside an application, whose services end with its process. */
  EMBEDDED;

  /**
   * Returns whether the member has Paceline's additions to memberlist. Such a member verifies
   * members before it broadcasts them, ignores the case of names, and holds and accepts watches.
   */
  boolean isPaceline() {
    return this != MEMBERLIST;
  }
}
