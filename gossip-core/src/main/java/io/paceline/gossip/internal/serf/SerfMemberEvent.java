package io.paceline.gossip.internal.serf;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * A change in the Serf member list, which includes suspect, failed and left members (Serf: {@code
 * MemberEvent}).
 */
public abstract sealed class SerfMemberEvent {
  private final Member member;

  private SerfMemberEvent(Member member) {
    this.member = requireNonNull(member, "member");
  }

  /** Returns the member's state after the event. */
  public final Member member() {
    return member;
  }

  /** Returns the Serf name for the event, or a Paceline-specific name if Serf has no equivalent. */
  public final String word() {
    return switch (this) {
      case Joined _ -> "member-join";
      case Updated _ -> "member-update";
      case SuspicionChanged _ when member.crashed() -> "member-crashed";
      case SuspicionChanged _ -> member.suspect() ? "member-suspect" : "member-cleared";
      case Failed _ -> "member-failed";
      case Left _ -> "member-leave";
      case Reaped _ -> "member-reap";
    };
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof SerfMemberEvent that
        && getClass() == that.getClass()
        && Members.isUnchanged(member, that.member);
  }

  @Override
  public final int hashCode() {
    return member.hashCode();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + "[member=" + member + "]";
  }

  /** A member joined, or rejoined after failing or leaving (Serf: member-join). */
  public static final class Joined extends SerfMemberEvent {
    private Joined(Member member) {
      super(member);
    }

    public static Joined of(Member member) {
      return new Joined(member);
    }
  }

  /** A member's tags or address have changed (Serf: member-update). */
  public static final class Updated extends SerfMemberEvent {
    private Updated(Member member) {
      super(member);
    }

    public static Updated of(Member member) {
      return new Updated(member);
    }
  }

  /**
   * A member has become suspect, was suspected again at a later incarnation, has {@linkplain
   * Member#crashed crashed}, or is no longer suspect. Serf has no such event.
   */
  public static final class SuspicionChanged extends SerfMemberEvent {
    private SuspicionChanged(Member member) {
      super(member);
    }

    public static SuspicionChanged of(Member member) {
      return new SuspicionChanged(member);
    }
  }

  /** A member was declared dead (Serf: member-failed). */
  public static final class Failed extends SerfMemberEvent {
    private Failed(Member member) {
      super(member);
    }

    public static Failed of(Member member) {
      return new Failed(member);
    }
  }

  /** A member has left gracefully, or was forced to leave (Serf: member-leave). */
  public static final class Left extends SerfMemberEvent {
    private Left(Member member) {
      super(member);
    }

    public static Left of(Member member) {
      return new Left(member);
    }
  }

  /** A member was removed from the list, some time after it failed or left (Serf: member-reap). */
  public static final class Reaped extends SerfMemberEvent {
    private Reaped(Member member) {
      super(member);
    }

    public static Reaped of(Member member) {
      return new Reaped(member);
    }
  }
}
