package io.paceline.catalog;

import com.google.auto.value.AutoValue;

/**
 * An event for a watched service. A subscription starts with the full state ({@link Current}); each
 * later event replaces the previous state of one instance. If the view's {@link Freshness} changes,
 * the full state is delivered again.
 */
public sealed interface CatalogEvent {
  /** Returns the service's name, as passed to the watch. */
  String service();

  /** The full state, which replaces any previous state. */
  @AutoValue
  abstract non-sealed class Current implements CatalogEvent {
    Current() {}

    /** Creates the event. Intended for catalog implementations. */
    public static Current of(String service, ServiceView view) {
      return new AutoValue_CatalogEvent_Current(service, view);
    }

    /** Returns all instances of the service, and their freshness. */
    public abstract ServiceView view();
  }

  /** A change to one instance. */
  abstract sealed class Change implements CatalogEvent {
    Change() {}

    /** Returns the instance's new state, or its last state if it was deregistered. */
    public abstract ServiceEntry entry();
  }

  /** An instance was registered. */
  @AutoValue
  abstract non-sealed class Registered extends Change {
    Registered() {}

    /** Creates the event. Intended for catalog implementations. */
    public static Registered of(String service, ServiceEntry entry) {
      return new AutoValue_CatalogEvent_Registered(service, entry);
    }
  }

  /** An instance's record, node or suspicion level has changed. */
  @AutoValue
  abstract non-sealed class Updated extends Change {
    Updated() {}

    /** Creates the event. Intended for catalog implementations. */
    public static Updated of(String service, ServiceEntry entry) {
      return new AutoValue_CatalogEvent_Updated(service, entry);
    }
  }

  /** An instance was deregistered, or its owner failed or left. The entry is its last state. */
  @AutoValue
  abstract non-sealed class Deregistered extends Change {
    Deregistered() {}

    /** Creates the event. Intended for catalog implementations. */
    public static Deregistered of(String service, ServiceEntry entry) {
      return new AutoValue_CatalogEvent_Deregistered(service, entry);
    }
  }
}
