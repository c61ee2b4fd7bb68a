package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.serf.BoundedPattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A query to send to the cluster. Each member responds directly to this node. Immutable. */
public final class QueryRequest {
  private final String name;
  private final Bytes payload;
  private final List<String> nodeFilter;
  private final List<Map.Entry<String, String>> tagFilters;
  private final boolean ack;
  private final int relayFactor;
  private final Optional<Duration> timeout;

  private QueryRequest(Builder builder) {
    this.name = builder.name;
    this.payload = builder.payload;
    this.nodeFilter = List.copyOf(builder.nodeFilter);
    this.tagFilters = List.copyOf(builder.tagFilters);
    this.ack = builder.ack;
    this.relayFactor = builder.relayFactor;
    this.timeout = builder.timeout;
  }

  /** The query's name; the prefix {@code _serf_} is reserved for Serf. */
  public String name() {
    return name;
  }

  /** Application data. */
  public Bytes payload() {
    return payload;
  }

  /** The names of the targeted members; empty if names do not matter. */
  public List<String> nodeFilter() {
    return nodeFilter;
  }

  /** Tags and their expressions. A targeted member matches all of them. */
  public List<Map.Entry<String, String>> tagFilters() {
    return tagFilters;
  }

  /** Whether members should acknowledge receipt, even if they do not respond. */
  public boolean ack() {
    return ack;
  }

  /**
   * How many copies of each response are relayed through other members, for lossy networks; at most
   * 5.
   */
  public int relayFactor() {
    return relayFactor;
  }

  /** How long to wait for responses; if absent, derived from the cluster size. */
  public Optional<Duration> timeout() {
    return timeout;
  }

  /** A builder for a query to all members, with acknowledgements and an empty payload. */
  public static Builder builder(String name) {
    return new Builder(requireNonNull(name, "name"));
  }

  /** A builder initialized with these values. */
  public Builder toBuilder() {
    Builder builder = new Builder(name);
    builder.payload = payload;
    builder.nodeFilter.addAll(nodeFilter);
    builder.tagFilters.addAll(tagFilters);
    builder.ack = ack;
    builder.relayFactor = relayFactor;
    builder.timeout = timeout;
    return builder;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof QueryRequest that
        && name.equals(that.name)
        && payload.equals(that.payload)
        && nodeFilter.equals(that.nodeFilter)
        && tagFilters.equals(that.tagFilters)
        && ack == that.ack
        && relayFactor == that.relayFactor
        && timeout.equals(that.timeout);
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, payload, nodeFilter, tagFilters, ack, relayFactor, timeout);
  }

  @Override
  public String toString() {
    return "QueryRequest[name=%s, payload=%s, nodeFilter=%s, tagFilters=%s, ack=%s, relayFactor=%s, timeout=%s]"
        .formatted(name, payload, nodeFilter, tagFilters, ack, relayFactor, timeout);
  }

  /**
   * Builds a request (Serf: {@code QueryParam}). Setters throw {@link IllegalArgumentException} for
   * an invalid value. Not thread-safe.
   */
  public static final class Builder {
    private static final int RELAY_FACTOR_MAX = 5;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    private final String name;
    private final List<String> nodeFilter = new ArrayList<>();
    private final List<Map.Entry<String, String>> tagFilters = new ArrayList<>();
    private Bytes payload = Bytes.EMPTY;
    private boolean ack = true;
    private int relayFactor;
    private Optional<Duration> timeout = Optional.empty();

    private Builder(String name) {
      this.name = name;
    }

    /** Application data. Default: empty. */
    public Builder payload(Bytes value) {
      payload = requireNonNull(value, "payload");
      return this;
    }

    /** Targets only the members with these names, at least one. Further calls add names. */
    public Builder filterNodes(String... names) {
      if (names.length == 0) {
        throw new IllegalArgumentException("a node filter must have at least one name");
      }
      nodeFilter.addAll(List.of(names));
      return this;
    }

    /**
     * Targets only the members whose tag matches. Further calls add conditions.
     *
     * @param expression in RE2's syntax, searched for anywhere in the value; a member without the
     *     tag has an empty value
     */
    public Builder filterTag(String tag, String expression) {
      if (BoundedPattern.compile(expression).isEmpty()) {
        throw new IllegalArgumentException(
            "tag filter (" + expression + ") must be an RE2 expression of limited complexity");
      }
      tagFilters.add(Map.entry(tag, expression));
      return this;
    }

    /** Whether members acknowledge receipt, with one packet each. Default: true. */
    public Builder ack(boolean value) {
      ack = value;
      return this;
    }

    /** The number of relayed copies of each response, 0 to 5. Default: 0. */
    public Builder relayFactor(int value) {
      if (value < 0 || value > RELAY_FACTOR_MAX) {
        throw new IllegalArgumentException(
            "relay factor (" + value + ") must be 0 to " + RELAY_FACTOR_MAX);
      }
      relayFactor = value;
      return this;
    }

    /** How long to wait for responses, at most an hour. Default: derived from the cluster size. */
    public Builder timeout(Duration value) {
      if (value.isNegative() || value.isZero() || value.compareTo(TIMEOUT_MAX) > 0) {
        throw new IllegalArgumentException(
            "query timeout (" + value + ") must be positive and <= " + TIMEOUT_MAX);
      }
      timeout = Optional.of(value);
      return this;
    }

    /** Builds the request. */
    public QueryRequest build() {
      return new QueryRequest(this);
    }
  }
}
