package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.common.internal.collect.OrderedMap;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The acks and responses that a query has collected. Immutable. */
@AutoValue
public abstract class QueryResult {

  QueryResult() {}

  /** Creates a result. The collections are copied. */
  public static QueryResult of(Set<String> acknowledged, Map<String, Bytes> responses) {
    return new AutoValue_QueryResult(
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
    return "QueryResult[acknowledged=%s, responses=%s]"
        .formatted(acknowledged().size(), responses().size());
  }
}
