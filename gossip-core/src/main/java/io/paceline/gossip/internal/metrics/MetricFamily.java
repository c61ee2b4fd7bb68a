package io.paceline.gossip.internal.metrics;

import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.cluster.Metric.Kind;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Declares a group of metrics that share a name. A family holds no values: components keep their
 * own counters and call {@link #of} only when the metrics are read. Immutable.
 *
 * <p>Declare each family as a constant next to the code that reads its values. {@code
 * docs/reference/metrics.md} is generated from these constants.
 *
 * @param name the metric name, in Micrometer's dotted form
 * @param description plain text, used as the Prometheus HELP text and the Micrometer description
 * @param tags the possible values of each tag; an empty list allows any value
 */
public record MetricFamily(
    String name, Kind kind, String description, Map<String, List<String>> tags) {
  public MetricFamily {
    tags = OrderedMap.copyOf(tags);
  }

  public static MetricFamily counter(String name, String description) {
    return new MetricFamily(name, Kind.COUNTER, description, Map.of());
  }

  public static MetricFamily gauge(String name, String description) {
    return new MetricFamily(name, Kind.GAUGE, description, Map.of());
  }

  /**
   * Creates a duration histogram. To report a bucket, call {@link #of} with its count and its upper
   * bound in seconds.
   */
  public static MetricFamily histogram(String name, String description) {
    return new MetricFamily(name, Kind.BUCKET, description, Map.of("le", List.of()));
  }

  /**
   * Returns a copy of this family with one more tag. The tag is restricted to the given values, or
   * unrestricted if none are given.
   */
  public MetricFamily tag(String tag, String... values) {
    Map<String, List<String>> more = new LinkedHashMap<>(tags);
    more.put(tag, List.of(values));
    return new MetricFamily(name, kind, description, more);
  }

  /**
   * Returns a copy of this family with an additional tag. The allowed values are the given enum
   * constants, converted with {@link #word}.
   */
  public MetricFamily tag(String tag, Enum<?>[] values) {
    return tag(tag, Arrays.stream(values).map(MetricFamily::word).toArray(String[]::new));
  }

  /** Converts an enum constant to a tag value. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Creates a metric in this family with the given value and tags.
   *
   * @param tagValues one value for each tag, in declaration order
   * @throws IllegalArgumentException if the values do not match the declaration
   */
  public Metric of(long value, String... tagValues) {
    if (tagValues.length != tags.size()) {
      throw undeclared(tagValues);
    }
    Map<String, String> tagged = new LinkedHashMap<>();
    for (Map.Entry<String, List<String>> tag : tags.entrySet()) {
      String given = tagValues[tagged.size()];
      if (!tag.getValue().isEmpty() && !tag.getValue().contains(given)) {
        throw undeclared(tagValues);
      }
      tagged.put(tag.getKey(), given);
    }
    return Metric.of(name, description, tagged, kind, value);
  }

  /** Returns the sum of all observations of a {@link #histogram}. */
  public Metric sum(long nanos) {
    return Metric.of(name, description, Map.of(), Kind.SUM_NANOS, nanos);
  }

  private IllegalArgumentException undeclared(String[] tagValues) {
    return new IllegalArgumentException(
        "%s has the tags %s, but got the values %s".formatted(name, tags, List.of(tagValues)));
  }
}
