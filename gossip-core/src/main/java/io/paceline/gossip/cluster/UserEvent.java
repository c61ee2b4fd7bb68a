package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;

/** A custom event broadcast to all members (Serf: user event). Immutable. */
@AutoValue
public abstract class UserEvent {

  UserEvent() {}

  /** Creates an event, for example to test a listener. */
  public static UserEvent of(long lTime, String name, Bytes payload) {
    return new AutoValue_UserEvent(lTime, name, payload);
  }

  /** Returns the event's Lamport time, which increases with each event from the same sender. */
  public abstract long lTime();

  /** Returns the event's name. */
  public abstract String name();

  /** Returns the application's payload. */
  public abstract Bytes payload();
}
