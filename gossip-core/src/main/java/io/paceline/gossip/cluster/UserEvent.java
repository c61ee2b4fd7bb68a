package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;

/** A custom event broadcast to all members (Serf: user event). Immutable. */
@AutoValue
public abstract class UserEvent {

  UserEvent() {}

  /** An event, for instance to test a listener. */
  public static UserEvent of(long lTime, String name, Bytes payload, boolean coalesce) {
    return new AutoValue_UserEvent(lTime, name, payload, coalesce);
  }

  /** Its Lamport time: a later event of the same sender has a higher one. */
  public abstract long lTime();

  /** The event's name. */
  public abstract String name();

  /** Application data. */
  public abstract Bytes payload();

  /** Whether only the latest event with this name matters. */
  public abstract boolean coalesce();
}
