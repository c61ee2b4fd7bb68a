package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryRequest;
import io.paceline.gossip.internal.message.QueryFilter;
import io.paceline.gossip.internal.regex.BoundedPattern;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a query targets a member. All filters must match. A filter that is malformed or
 * of an unknown type matches no member.
 */
final class QueryFilters {
  static final int FILTERS_MAX = 32;

  private QueryFilters() {}

  static List<Bytes> encode(QueryRequest request) {
    List<QueryFilter> filters = new ArrayList<>();
    if (!request.nodeFilter().isEmpty()) {
      filters.add(new QueryFilter.Nodes(request.nodeFilter()));
    }
    request
        .tagFilters()
        .forEach(tag -> filters.add(new QueryFilter.Tag(tag.getKey(), tag.getValue())));
    if (filters.size() > FILTERS_MAX) {
      throw new IllegalArgumentException("a query has at most " + FILTERS_MAX + " filters");
    }
    return filters.stream().map(SerfCodec::encodeFilter).toList();
  }

  static boolean pass(List<Bytes> filters, String name, Map<String, String> tags) {
    return filters.size() <= FILTERS_MAX
        && filters.stream().allMatch(filter -> passes(filter, name, tags));
  }

  private static boolean passes(Bytes encoded, String name, Map<String, String> tags) {
    QueryFilter filter;
    try {
      filter = SerfCodec.decodeFilter(encoded);
    } catch (WireFormatException e) {
      return false;
    }
    if (filter instanceof QueryFilter.Nodes nodes) {
      return nodes.names().contains(name);
    }
    return filter instanceof QueryFilter.Tag tag
        && isFound(tag.expression(), tags.getOrDefault(tag.name(), ""));
  }

  private static boolean isFound(String expression, String text) {
    return BoundedPattern.compile(expression).filter(pattern -> pattern.test(text)).isPresent();
  }
}
