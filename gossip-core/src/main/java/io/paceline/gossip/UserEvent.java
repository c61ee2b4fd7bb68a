package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A custom event broadcast to all members (Serf: user event). Immutable. */
public final class UserEvent {
  private final long lTime;
  private final String name;
  private final Bytes payload;
  private final boolean coalesce;

  private UserEvent(long lTime, String name, Bytes payload, boolean coalesce) {
    this.lTime = lTime;
    this.name = requireNonNull(name, "name");
    this.payload = requireNonNull(payload, "payload");
    this.coalesce = coalesce;
  }

  /** An event, for instance to test a listener. */
  public static UserEvent of(long lTime, String name, Bytes payload, boolean coalesce) {
    return new UserEvent(lTime, name, payload, coalesce);
  }

  /** Its Lamport time: a later event of the same sender has a higher one. */
  public long lTime() {
    return lTime;
  }

  /** The event's name. */
  public String name() {
    return name;
  }

  /** Application data. */
  public Bytes payload() {
    return payload;
  }

  /** Whether only the latest event with this name matters. */
  public boolean coalesce() {
    return coalesce;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof UserEvent that
        && lTime == that.lTime
        && name.equals(that.name)
        && payload.equals(that.payload)
        && coalesce == that.coalesce;
  }

  @Override
  public int hashCode() {
    return Objects.hash(lTime, name, payload, coalesce);
  }

  @Override
  public String toString() {
    return "UserEvent[lTime=%s, name=%s, payload=%s, coalesce=%s]"
        .formatted(lTime, name, payload, coalesce);
  }
}
