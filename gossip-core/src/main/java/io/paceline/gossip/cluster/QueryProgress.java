package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.collect.OrderedMap;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The progress of a query sent by this node. Immutable. */
public sealed interface QueryProgress {
  /** A member acknowledged the query. */
  @AutoValue
  abstract non-sealed class Acknowledged implements QueryProgress {
    Acknowledged() {}

    /** Creates an event, for example to test a listener. */
    public static Acknowledged of(String from) {
      return new AutoValue_QueryProgress_Acknowledged(from);
    }

    /** Returns the member's name. */
    public abstract String from();
  }

  /** A member responded. */
  @AutoValue
  abstract non-sealed class Responded implements QueryProgress {
    Responded() {}

    /** Creates an event, for example to test a listener. */
    public static Responded of(String from, Bytes payload) {
      return new AutoValue_QueryProgress_Responded(from, payload);
    }

    /** Returns the member's name. */
    public abstract String from();

    /** Returns the response, which may be empty. */
    public abstract Bytes payload();
  }

  /** The query's timeout has elapsed; this is the last event. */
  @AutoValue
  abstract non-sealed class Finished implements QueryProgress {
    Finished() {}

    /** Creates an event, for example to test a listener. */
    public static Finished of(Set<String> acknowledged, Map<String, Bytes> responses) {
      return new AutoValue_QueryProgress_Finished(
          Collections.unmodifiableSet(new LinkedHashSet<>(acknowledged)),
          OrderedMap.copyOf(responses));
    }

    /** Returns the members that acknowledged the query, in order of arrival. */
    public abstract Set<String> acknowledged();

    /** Returns each member's response, in order of arrival. */
    public abstract Map<String, Bytes> responses();

    /** Returns a summary with the ack and response counts. */
    @Override
    public final String toString() {
      return "Finished[acknowledged=%s, responses=%s]"
          .formatted(acknowledged().size(), responses().size());
    }
  }
}
