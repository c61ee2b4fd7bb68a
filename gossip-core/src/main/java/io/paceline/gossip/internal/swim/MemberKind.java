package io.paceline.gossip.internal.swim;

/** The kind of software that a member runs, as indicated by its tags. */
public enum MemberKind {
  /** Serf, Consul, or another program that is built on memberlist. */
  MEMBERLIST,
  /**
   * A Paceline agent. Peers don't open crash watches on it, because its services outlive its
   * process.
   */
  AGENT,
  /** Paceline embedded in an application. Its services stop when the process exits. */
  EMBEDDED;

  /**
   * Returns whether the member supports Paceline's memberlist extensions: verifying members before
   * broadcasting them, case-insensitive names, and opening and accepting crash watches.
   */
  boolean isPaceline() {
    return this != MEMBERLIST;
  }
}
