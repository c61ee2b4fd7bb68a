package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.time.Instant;
import java.util.Optional;

/**
 * One entry in a member's suspicion history, which explains why it was suspected or declared dead.
 * It records a peer's message or a local observation. Immutable.
 */
@AutoValue
public abstract class SuspicionEvent {

  SuspicionEvent() {}

  /** An event; {@code by} and {@code detail} are empty if absent. */
  public static SuspicionEvent of(
      Instant at, Kind kind, long incarnation, String by, String detail) {
    return new AutoValue_SuspicionEvent(
        at,
        kind,
        incarnation,
        Arguments.unlessEmpty("by", by),
        Arguments.unlessEmpty("detail", detail));
  }

  /** When this node recorded it, by this host's clock. */
  public abstract Instant at();

  /** What happened. */
  public abstract Kind kind();

  /** The member's incarnation that the event refers to. */
  public abstract long incarnation();

  /** The reporting member; absent for a local observation. */
  public abstract Optional<String> by();

  /** Human-readable text, such as the missing acks or the number of confirmations. */
  public abstract Optional<String> detail();

  /** What happened to the member. */
  public enum Kind {
    /** A local probe received no ack. */
    PROBE_FAILED,
    /** It became suspect. */
    SUSPECTED,
    /** Another member confirmed the suspicion, which shortens its timeout. */
    CONFIRMED,
    /** Its watchers reported a crash, and it did not ack local pings: its instances are hidden. */
    CRASHED,
    /** It refuted the suspicion with a higher incarnation. */
    REFUTED,
    /** It was declared dead. */
    DECLARED_DEAD,
    /** It left gracefully. */
    LEFT,
    /** It is back after it was dead or had left. */
    BACK
  }
}
