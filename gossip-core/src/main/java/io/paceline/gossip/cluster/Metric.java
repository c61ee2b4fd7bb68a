package io.paceline.gossip.cluster;

import com.google.auto.value.AutoValue;
import io.paceline.common.internal.collect.OrderedMap;
import java.util.Map;

/** A metric of a member. See {@code docs/reference/metrics.md} for the full list. Immutable. */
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

  /** Returns a plain-text description. Metrics with the same name share the same description. */
  public abstract String description();

  /** Returns the tags, which distinguish metrics with the same name. */
  public abstract Map<String, String> tags();

  /** Returns the metric type, which determines how to interpret the value. */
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
     * A cumulative histogram bucket. The {@code le} tag holds the inclusive upper bound in seconds,
     * or {@code +Inf} to count all observations. Buckets with the same name form a histogram.
     */
    BUCKET,
    /** The sum of all observations in the histogram with this name, in nanoseconds. */
    SUM_NANOS
  }
}
