package io.paceline.gossip;

import io.paceline.gossip.message.QueryFilter;
import io.paceline.service.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A query to send to the cluster. Each member responds directly to this node.
 *
 * @param name the query's name; the prefix {@code _serf_} is reserved for Serf
 * @param payload application data
 * @param filters a member must match all of them; empty targets all members
 * @param ack whether members should acknowledge receipt, even if they do not respond
 * @param relayFactor how many copies of each response are relayed through other members, for lossy
 *     networks; at most 5
 * @param timeout how long to wait for responses; if absent, derived from the cluster size
 */
public record QueryRequest(
    String name,
    Bytes payload,
    List<QueryFilter> filters,
    boolean ack,
    int relayFactor,
    Optional<Duration> timeout) {
  private static final int RELAY_FACTOR_MAX = 5;

  public QueryRequest {
    filters = List.copyOf(filters);
    if (relayFactor < 0 || relayFactor > RELAY_FACTOR_MAX) {
      throw new IllegalArgumentException(
          "relay factor (" + relayFactor + ") must be 0 to " + RELAY_FACTOR_MAX);
    }
    if (timeout.isPresent() && (timeout.get().isNegative() || timeout.get().isZero())) {
      throw new IllegalArgumentException("query timeout (" + timeout.get() + ") must be positive");
    }
  }

  /** A query to all members, with acknowledgements. */
  public static QueryRequest toAll(String name, Bytes payload) {
    return new QueryRequest(name, payload, List.of(), true, 0, Optional.empty());
  }

  /** A copy that targets only the members with these names. */
  public QueryRequest onlyTo(String... names) {
    return withFilter(new QueryFilter.Nodes(List.of(names)));
  }

  /**
   * A copy that targets only the members whose tag matches.
   *
   * @param expression in RE2's syntax, searched for anywhere in the value; a member without the tag
   *     has an empty value
   */
  public QueryRequest onlyWhere(String tag, String expression) {
    return withFilter(new QueryFilter.Tag(tag, expression));
  }

  private QueryRequest withFilter(QueryFilter filter) {
    List<QueryFilter> more = new ArrayList<>(filters);
    more.add(filter);
    return new QueryRequest(name, payload, more, ack, relayFactor, timeout);
  }

  /** A copy with acknowledgements on or off. They cost this node one packet per member. */
  public QueryRequest withAck(boolean value) {
    return new QueryRequest(name, payload, filters, value, relayFactor, timeout);
  }

  /**
   * A copy with this number of relayed copies per response.
   *
   * @throws IllegalArgumentException if it is not 0 to 5
   */
  public QueryRequest withRelayFactor(int value) {
    return new QueryRequest(name, payload, filters, ack, value, timeout);
  }

  /**
   * A copy with a fixed timeout for responses.
   *
   * @throws IllegalArgumentException if it is not positive
   */
  public QueryRequest withTimeout(Duration value) {
    return new QueryRequest(name, payload, filters, ack, relayFactor, Optional.of(value));
  }
}
