package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes the metrics of a {@code Paceline} or a {@link GossipNode} in a Micrometer registry:
 * {@code new MemberMeters(paceline.node(), paceline::metrics).bindTo(registry)}. Micrometer is an
 * optional dependency, and no other class in this module needs it. Thread-safe.
 *
 * <p>{@link #bindTo} blocks until it has read the metrics once. After that, each registry reads
 * them at most once per second. If the member is closed or does not respond within a second, the
 * last known values are reported.
 */
@SuppressWarnings("exports") // Micrometer is optional, so it is not required transitively
public final class MemberMeters implements MeterBinder {
  private static final Logger log = LoggerFactory.getLogger(MemberMeters.class);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Key(String name, Map<String, String> tags) {}

  private final String node;
  private final Supplier<CompletableFuture<List<Metric>>> source;

  /**
   * Creates the binder. It reads no metrics until {@link #bindTo} is called.
   *
   * @param node the value of each meter's {@code node} tag, usually the member's name. If that name
   *     is random, pass a stable one, so that a restart does not create new time series
   * @param metrics the member's {@code metrics} method
   */
  public MemberMeters(String node, Supplier<CompletableFuture<List<Metric>>> metrics) {
    this.node = requireNonNull(node, "node");
    this.source = requireNonNull(metrics, "metrics");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    // Only reading a meter triggers a refresh, so the first one must not time out.
    new Binding(registry).refresh(Long.MAX_VALUE);
  }

  /** Returns the member's metrics, or an empty list if they could not be read. */
  private List<Metric> metrics(long timeoutNanos) {
    try {
      return source.get().get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      log.debug("could not read the metrics of {}; keeping the last values", node, e);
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
        refresh(FRESH_NANOS);
      }
      return values.getOrDefault(key, 0L);
    }

    /**
     * Reads the metrics and adds or removes meters to match. The set changes over time, because
     * fault counters are created on first use.
     */
    synchronized void refresh(long timeoutNanos) {
      List<Metric> metrics = metrics(timeoutNanos);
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
      Tags tags = Tags.of("node", node);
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
