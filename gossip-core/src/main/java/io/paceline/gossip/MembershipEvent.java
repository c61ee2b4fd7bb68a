package io.paceline.gossip;

/** A membership change. Events are delivered in the order in which the local node observes them. */
public sealed interface MembershipEvent {
  /** The member as it is after the event. */
  Member member();

  /** New, or back after it failed or left (Serf's member-join). */
  record Joined(Member member) implements MembershipEvent {}

  /** Its tags or its address changed (member-update). */
  record Updated(Member member) implements MembershipEvent {}

  /**
   * Became suspect, was suspected again at a later incarnation, or is no longer suspect. Serf has
   * no such event.
   */
  record SuspicionChanged(Member member) implements MembershipEvent {}

  /** Declared dead (member-failed). */
  record Failed(Member member) implements MembershipEvent {}

  /** Left gracefully or by force-leave (member-leave). */
  record Left(Member member) implements MembershipEvent {}

  /** Removed from the member list some time after it failed or left (member-reap). */
  record Reaped(Member member) implements MembershipEvent {}
}
