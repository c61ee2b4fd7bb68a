package io.paceline.gossip;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.paceline.gossip.cluster.Metric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes a node's metrics in a Micrometer registry: {@code new
 * GossipMeters(node).bindTo(registry)}. Micrometer is an optional dependency, and no other class in
 * this module needs it. Thread-safe.
 *
 * <p>Each registry reads from the node at most once per second. If the node is closed or does not
 * respond within a second, the last known values are reported.
 */
@SuppressWarnings("exports") // Micrometer is optional, so it is not required transitively
public final class GossipMeters implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(GossipMeters.class);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Key(String name, Map<String, String> tags) {}

  private final GossipNode node;
  private final String nodeTag;

  /** Creates the binder. It reads no metrics until {@link #bindTo} is called. */
  public GossipMeters(GossipNode node) {
    this(node, node.name());
  }

  /**
   * Creates a binder whose {@code node} tag has the given value instead of the node's name. Use it
   * if the name is random, so that a restart does not create new time series.
   */
  public GossipMeters(GossipNode node, String nodeTag) {
    this.node = node;
    this.nodeTag = nodeTag;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new Binding(registry).refresh();
  }

  /** Returns the node's metrics, or an empty list if they could not be read. */
  private List<Metric> metrics() {
    try {
      return node.metrics().get(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("could not read the metrics of {}; keeping the last values", node.name(), e);
    }
    return List.of();
  }

  /**
   * The meters for a single registry. The gauges hold strong references to this object so that it
   * is not garbage collected.
   */
  private final class Binding {
    private final MeterRegistry registry;
    private final Map<Key, Meter> meters = new HashMap<>(); // guarded by this
    private Map<Key, Long> values = Map.of(); // guarded by this
    private long readNanos; // guarded by this

    Binding(MeterRegistry registry) {
      this.registry = registry;
    }

    private synchronized double value(Key key) {
      if (System.nanoTime() - readNanos >= FRESH_NANOS) {
        refresh();
      }
      return values.getOrDefault(key, 0L);
    }

    /**
     * Reads the metrics and adds or removes meters to match. The set changes over time, because
     * fault counters are created on first use.
     */
    synchronized void refresh() {
      List<Metric> metrics = metrics();
      readNanos = System.nanoTime();
      if (metrics.isEmpty()) {
        return;
      }
      values = new HashMap<>();
      for (Metric metric : metrics) {
        Key key = new Key(metric.name(), metric.tags());
        values.put(key, metric.value());
        if (!meters.containsKey(key)) {
          meters.put(key, register(metric, key));
        }
      }
      meters.forEach(
          (key, meter) -> {
            if (!values.containsKey(key)) {
              registry.remove(meter);
            }
          });
      meters.keySet().retainAll(values.keySet());
    }

    private Meter register(Metric metric, Key key) {
      Tags tags = Tags.of("node", nodeTag);
      for (Map.Entry<String, String> tag : metric.tags().entrySet()) {
        tags = tags.and(tag.getKey(), tag.getValue());
      }
      return switch (metric.kind()) {
        case COUNTER -> count(metric.name(), metric.description(), tags, key);
        case COUNTER_NANOS ->
            FunctionCounter.builder(metric.name(), this, self -> self.value(key) / 1e9)
                .baseUnit("seconds")
                .description(metric.description())
                .tags(tags)
                .register(registry);
        // Micrometer has no function-based histogram, so the buckets are counters.
        case BUCKET -> count(metric.name() + ".bucket", metric.description(), tags, key);
        case SUM_NANOS -> time(metric.description(), tags, key);
        case GAUGE ->
            Gauge.builder(metric.name(), this, self -> self.value(key))
                .description(metric.description())
                .tags(tags)
                .strongReference(true)
                .register(registry);
      };
    }

    private Meter count(String name, String description, Tags tags, Key key) {
      return FunctionCounter.builder(name, this, self -> self.value(key))
          .description(description)
          .tags(tags)
          .register(registry);
    }

    private Meter time(String description, Tags tags, Key sum) {
      Key all = new Key(sum.name(), Map.of("le", "+Inf"));
      return FunctionTimer.builder(
              sum.name(),
              this,
              self -> (long) self.value(all),
              self -> self.value(sum),
              TimeUnit.NANOSECONDS)
          .description(description)
          .tags(tags)
          .register(registry);
    }
  }
}
