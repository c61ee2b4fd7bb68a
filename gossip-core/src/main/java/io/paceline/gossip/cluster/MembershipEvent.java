package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;

/** A change in {@code GossipNode.members()}. Immutable. */
@AutoValue
public abstract class MembershipEvent {

  MembershipEvent() {}

  /** Creates an event, for example to test a listener. */
  public static MembershipEvent of(Kind kind, Member member) {
    return new AutoValue_MembershipEvent(kind, member);
  }

  /** Returns what happened. */
  public abstract Kind kind();

  /** Returns the member's state after the event. */
  public abstract Member member();

  /** Returns a one-line summary for logs, such as {@code JOINED a at 10.0.0.1:7946 (alive)}. */
  @Override
  public final String toString() {
    return kind() + " " + member();
  }

  /** The kinds of change. */
  public enum Kind {
    /** The member was added to the list. It may have failed or left before. */
    JOINED,
    /** The member's tags or address have changed. */
    UPDATED,
    /** The member was removed from the list because it left gracefully. */
    LEFT,
    /** The member was removed from the list because it crashed or stopped responding. */
    FAILED
  }
}
