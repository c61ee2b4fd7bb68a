package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.regex.BoundedPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A query to send to the cluster. Each member responds directly to this node. Immutable. */
@AutoValue
public abstract class QueryRequest {

  QueryRequest() {}

  /** Returns the query's name; the prefix {@code _serf_} is reserved for Serf. */
  public abstract String name();

  /** Returns the application's payload. */
  public abstract Bytes payload();

  /**
   * Returns the names of the targeted members, or an empty list if the query is not filtered by
   * name.
   */
  public abstract List<String> nodeFilter();

  /**
   * Returns the tag filters. Each pairs a tag name with a regular expression, and a member must
   * match all filters to be targeted.
   */
  public abstract List<Map.Entry<String, String>> tagFilters();

  /** Returns whether members should acknowledge receipt, even if they do not respond. */
  public abstract boolean ack();

  /**
   * Returns how many copies of each response are relayed through other members, from 0 to 5.
   * Relaying helps on lossy networks.
   */
  public abstract int relayFactor();

  /**
   * Returns how long to wait for responses. If no timeout is set, it is derived from the cluster
   * size.
   */
  public abstract Optional<Duration> timeout();

  /** Returns a builder for a query to all members, with acks enabled and an empty payload. */
  public static Builder builder(String name) {
    return new AutoValue_QueryRequest.Builder()
        .name(name)
        .payload(Bytes.EMPTY)
        .nodeFilter(List.of())
        .tagFilters(List.of())
        .ack(true)
        .relayFactor(0);
  }

  /** Returns a builder that is initialized with these values. */
  public abstract Builder toBuilder();

  /** Returns a one-line summary for logs, without the payload. */
  @Override
  public final String toString() {
    return "query " + name() + " (" + payload().size() + " bytes)";
  }

  /** A builder for {@link QueryRequest} (Serf: {@code QueryParam}). Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    private static final int RELAY_FACTOR_MAX = 5;
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    Builder() {}

    /** Sets the application's payload. Default: empty. */
    public abstract Builder payload(Bytes value);

    /**
     * Restricts the query to members with the given names. The query then ends as soon as they have
     * all responded. Repeated calls add to the list.
     *
     * @throws IllegalArgumentException if no name is given
     */
    public Builder filterNodes(String... names) {
      if (names.length == 0) {
        throw new IllegalArgumentException("a node filter must have at least one name");
      }
      return nodeFilter(Stream.concat(nodeFilter().stream(), List.of(names).stream()).toList());
    }

    /**
     * Restricts the query to members with a matching tag. If called more than once, all filters
     * must match.
     *
     * @param expression an RE2 regular expression, which may match anywhere in the value. A missing
     *     tag is treated as an empty value
     * @throws IllegalArgumentException if the expression is malformed or too complex
     */
    public Builder filterTag(String tag, String expression) {
      if (BoundedPattern.compile(expression).isEmpty()) {
        throw new IllegalArgumentException(
            "tag filter (" + expression + ") must be an RE2 expression of limited complexity");
      }
      return tagFilters(
          Stream.concat(tagFilters().stream(), Stream.of(Map.entry(tag, expression))).toList());
    }

    /**
     * Sets whether members acknowledge receipt, at a cost of one packet per member. Default: true.
     */
    public abstract Builder ack(boolean value);

    /** Sets the number of relayed copies of each response, 0 to 5. Default: 0. */
    public abstract Builder relayFactor(int value);

    /**
     * Sets how long to wait for responses, at most an hour. Default: derived from the cluster size.
     */
    public abstract Builder timeout(Duration value);

    /**
     * Builds the request.
     *
     * @throws IllegalArgumentException if the relay factor or the timeout is out of range
     */
    public QueryRequest build() {
      QueryRequest request = autoBuild();
      int relays = request.relayFactor();
      Arguments.require(
          relays >= 0 && relays <= RELAY_FACTOR_MAX,
          "relay factor",
          relays,
          "be 0 to " + RELAY_FACTOR_MAX);
      request.timeout().ifPresent(Builder::checkTimeout);
      return request;
    }

    private static void checkTimeout(Duration timeout) {
      boolean valid = timeout.compareTo(Duration.ZERO) > 0 && timeout.compareTo(TIMEOUT_MAX) <= 0;
      Arguments.require(
          valid, "query timeout", timeout, "be positive and <= " + DisplayText.of(TIMEOUT_MAX));
    }

    abstract Builder name(String value);

    abstract Builder nodeFilter(List<String> value);

    abstract List<String> nodeFilter();

    abstract Builder tagFilters(List<Map.Entry<String, String>> value);

    abstract List<Map.Entry<String, String>> tagFilters();

    abstract QueryRequest autoBuild();
  }
}
