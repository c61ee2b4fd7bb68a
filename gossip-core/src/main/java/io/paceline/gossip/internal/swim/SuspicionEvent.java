package io.paceline.gossip.internal.swim;

import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import java.time.Instant;
import java.util.Optional;

/**
 * An entry in a member's suspicion history, recording a peer's message or a local observation. The
 * history explains why the member was suspected or declared dead.
 *
 * @param at when the local node recorded the event, according to this host's clock
 * @param incarnation the incarnation that the event refers to
 * @param by the member that reported the event, or empty for a local observation
 * @param detail human-readable details, such as the missing acks or the number of confirmations
 */
public record SuspicionEvent(
    Instant at, Kind kind, long incarnation, Optional<String> by, Optional<String> detail) {

  /**
   * The detail of a {@link Kind#SUSPECTED} event that records a leave message about the local
   * member, which then refutes it.
   */
  public static final String LEFT_DETAIL = "left";

  /** Creates an event. Pass an empty string for an absent {@code by} or {@code detail}. */
  public static SuspicionEvent of(
      Instant at, Kind kind, long incarnation, String by, String detail) {
    return new SuspicionEvent(
        at,
        kind,
        incarnation,
        Arguments.unlessEmpty("by", by),
        Arguments.unlessEmpty("detail", detail));
  }

  /** What happened to the member. */
  public enum Kind {
    /** A local probe received no ack. */
    PROBE_FAILED,
    /** The member became suspect. */
    SUSPECTED,
    /** Another member confirmed the suspicion, which shortens its timeout. */
    CONFIRMED,
    /**
     * The member's instances were hidden because its watchers reported a crash and it did not ack
     * local pings.
     */
    CRASHED,
    /** The member refuted the suspicion with a higher incarnation. */
    REFUTED,
    /** The member was declared dead. */
    DECLARED_DEAD,
    /** The member left gracefully. */
    LEFT,
    /** The member came back after it was declared dead or had left. */
    REJOINED
  }

  /** Returns a one-line summary for logs. */
  @Override
  public String toString() {
    return "%s %s%s (incarnation %s)%s"
        .formatted(
            at(),
            kind(),
            by().map(member -> " by " + member).orElse(""),
            incarnation(),
            detail().map(text -> ": " + DisplayText.excerpt(text)).orElse(""));
  }
}
