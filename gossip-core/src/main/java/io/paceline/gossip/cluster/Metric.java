package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.common.collect.OrderedMap;
import java.util.Map;

/** One metric of a node; {@code docs/reference/metrics.md} lists them. Immutable. */
@AutoValue
public abstract class Metric {
  Metric() {}

  /** Creates a metric. The tags are copied. */
  public static Metric of(
      String name, String description, Map<String, String> tags, Kind kind, long value) {
    return new AutoValue_Metric(name, description, OrderedMap.copyOf(tags), kind, value);
  }

  /** Returns the name in Micrometer's dotted form, such as {@code paceline.gossip.members}. */
  public abstract String name();

  /**
   * Returns what the metric means, as plain text. All metrics with one name have the same
   * description.
   */
  public abstract String description();

  /** Returns the tags, which distinguish metrics with the same name. */
  public abstract Map<String, String> tags();

  /** Returns the kind of the metric, which says how to interpret its value. */
  public abstract Kind kind();

  /** Returns the current value. */
  public abstract long value();

  @Override
  public final String toString() {
    return "Metric[name=%s, tags=%s, kind=%s, value=%s]".formatted(name(), tags(), kind(), value());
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
    /** A current duration, in nanoseconds. */
    GAUGE_NANOS
  }
}
