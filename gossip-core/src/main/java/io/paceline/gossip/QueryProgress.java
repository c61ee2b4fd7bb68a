package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.collect.OrderedMap;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The progress of a query sent by this node. Immutable. */
public sealed interface QueryProgress {
  /** A member acknowledged the query. */
  final class Acknowledged implements QueryProgress {
    private final String from;

    private Acknowledged(String from) {
      this.from = requireNonNull(from, "from");
    }

    /** An event, for instance to test a listener. */
    public static Acknowledged of(String from) {
      return new Acknowledged(from);
    }

    /** The member's name. */
    public String from() {
      return from;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Acknowledged that && from.equals(that.from);
    }

    @Override
    public int hashCode() {
      return from.hashCode();
    }

    @Override
    public String toString() {
      return "Acknowledged[from=%s]".formatted(from);
    }
  }

  /** A member responded. */
  final class Responded implements QueryProgress {
    private final String from;
    private final Bytes payload;

    private Responded(String from, Bytes payload) {
      this.from = requireNonNull(from, "from");
      this.payload = requireNonNull(payload, "payload");
    }

    /** An event, for instance to test a listener. */
    public static Responded of(String from, Bytes payload) {
      return new Responded(from, payload);
    }

    /** The member's name. */
    public String from() {
      return from;
    }

    /** The response; may be empty. */
    public Bytes payload() {
      return payload;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Responded that
          && from.equals(that.from)
          && payload.equals(that.payload);
    }

    @Override
    public int hashCode() {
      return Objects.hash(from, payload);
    }

    @Override
    public String toString() {
      return "Responded[from=%s, payload=%s]".formatted(from, payload);
    }
  }

  /** The query's timeout has elapsed; this is the last event. */
  final class Finished implements QueryProgress {
    private final Set<String> acknowledged;
    private final Map<String, Bytes> responses;

    private Finished(Set<String> acknowledged, Map<String, Bytes> responses) {
      this.acknowledged = Collections.unmodifiableSet(new LinkedHashSet<>(acknowledged));
      this.responses = OrderedMap.copyOf(responses);
    }

    /** An event, for instance to test a listener. */
    public static Finished of(Set<String> acknowledged, Map<String, Bytes> responses) {
      return new Finished(acknowledged, responses);
    }

    /** The members that acknowledged the query, in order of arrival. */
    public Set<String> acknowledged() {
      return acknowledged;
    }

    /** The response of each member, in order of arrival. */
    public Map<String, Bytes> responses() {
      return responses;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Finished that
          && acknowledged.equals(that.acknowledged)
          && responses.equals(that.responses);
    }

    @Override
    public int hashCode() {
      return Objects.hash(acknowledged, responses);
    }

    @Override
    public String toString() {
      return "Finished[acknowledged=%s, responses=%s]".formatted(acknowledged, responses);
    }
  }
}
