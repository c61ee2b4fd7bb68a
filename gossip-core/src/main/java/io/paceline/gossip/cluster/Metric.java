package io.paceline.gossip.cluster;

import static java.util.Objects.requireNonNull;

import io.paceline.common.collect.OrderedMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One metric of a node; {@code docs/reference/metrics.md} lists them. Immutable. */
public final class Metric {
  private final String name;
  private final String description;
  private final Map<String, String> tags;
  private final Kind kind;
  private final long value;

  private Metric(String name, String description, Map<String, String> tags, Kind kind, long value) {
    this.name = requireNonNull(name, "name");
    this.description = requireNonNull(description, "description");
    this.tags = OrderedMap.copyOf(tags);
    this.kind = requireNonNull(kind, "kind");
    this.value = value;
  }

  /** Creates a metric. The tags are copied. */
  public static Metric of(
      String name, String description, Map<String, String> tags, Kind kind, long value) {
    return new Metric(name, description, tags, kind, value);
  }

  /** Returns the name in Micrometer's dotted form, such as {@code paceline.gossip.members}. */
  public String name() {
    return name;
  }

  /**
   * Returns what the metric means, as plain text. All metrics with one name have the same
   * description.
   */
  public String description() {
    return description;
  }

  /** Returns the tags, which distinguish metrics with the same name. */
  public Map<String, String> tags() {
    return tags;
  }

  /** Returns the kind of the metric, which says how to interpret its value. */
  public Kind kind() {
    return kind;
  }

  /** Returns the current value. */
  public long value() {
    return value;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Metric that
        && name.equals(that.name)
        && description.equals(that.description)
        && tags.equals(that.tags)
        && kind.equals(that.kind)
        && value == that.value;
  }

  @Override
  public int hashCode() {
    return Objects.hash(name, description, tags, kind, value);
  }

  @Override
  public String toString() {
    return "Metric[name=%s, tags=%s, kind=%s, value=%s]".formatted(name, tags, kind, value);
  }

  /** The metric type. */
  public enum Kind {
    /** A monotonically increasing count since node startup. */
    COUNTER,
    /** A total duration that never decreases, in nanoseconds. */
    COUNTER_NANOS,
    /** A current value that can rise and fall. */
    GAUGE,
    /**
     * Counts observations of at most {@code le} seconds, where {@code le} is a tag; {@code +Inf}
     * counts all. Buckets with the same name form a histogram.
     */
    BUCKET,
    /** The sum of all observations in the histogram with this name, in nanoseconds. */
    SUM_NANOS,
    /** A duration at this moment, in nanoseconds. */
    GAUGE_NANOS
  }
}
