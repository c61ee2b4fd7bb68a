package io.paceline.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Subscription;
import io.paceline.common.validation.Names;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tracks which services this member imports on demand, after a query or a call to {@link #retain}.
 * Although new names are never rejected, the table stays bounded: queried names that aren't in any
 * service directory are evicted, and the engine limits directory sizes. Thread-safe.
 */
final class ImportedNames {
  /**
   * The number of queried names at which eviction starts. Only names that appear in no service
   * directory are evicted.
   */
  static final int EVICTION_SIZE = 1_024;

  static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Predicate<String> isListed;
  private final LongSupplier clockNanos;
  private final Runnable onChanged;

  /** One subscription per queried name, shared by all queries for that name. */
  private final Map<String, Subscription> queried = new ConcurrentHashMap<>();

  private final Map<String, Integer> retained = new HashMap<>(); // guarded by this
  private Map<String, Boolean> changes = new LinkedHashMap<>(); // guarded by this
  private int evictionSize = EVICTION_SIZE; // guarded by this
  private int scansRetained; // guarded by this
  private OptionalLong scanQueriedNanos = OptionalLong.empty(); // guarded by this

  ImportedNames(Predicate<String> isListed, LongSupplier clockNanos, Runnable onChanged) {
    this.isListed = isListed;
    this.clockNanos = clockNanos;
    this.onChanged = onChanged;
  }

  /** Records a query for the service and returns whether its name is valid. */
  boolean request(String service) {
    String name = Names.lowerCase(service);
    if (!queried.containsKey(name)) {
      if (!Names.isValid(name)) {
        return false;
      }
      add(name);
    }
    return true;
  }

  private synchronized void add(String name) {
    if (queried.size() >= evictionSize) {
      queried.keySet().stream().filter(old -> !isListed.test(old)).forEach(this::forget);
      evictionSize = Math.max(EVICTION_SIZE, 2 * queried.size());
    }
    queried.computeIfAbsent(name, this::retain);
  }

  private synchronized void forget(String name) {
    requireNonNull(queried.remove(name)).close();
  }

  Subscription retain(String service) {
    String name = Names.lowerCase(service);
    return Names.isValid(name) ? hold(change -> count(name, change)) : () -> {};
  }

  /**
   * Increments a reference count and returns a subscription that decrements it when first closed.
   */
  private static Subscription hold(IntConsumer count) {
    count.accept(1);
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (!closed.getAndSet(true)) {
        count.accept(-1);
      }
    };
  }

  private synchronized void count(String name, int change) {
    boolean first = retained.merge(name, change, Integer::sum) == change;
    if (first || retained.remove(name, 0)) {
      // Let an addition and a removal cancel out, so that changes don't pile up when there is no
      // engine to consume them.
      if (!changes.remove(name, !first)) {
        changes.put(name, first);
      }
      onChanged.run();
    }
  }

  /** Returns the names added (true) or removed (false) since the last call. */
  synchronized Map<String, Boolean> takeChanges() {
    Map<String, Boolean> taken = changes;
    changes = new LinkedHashMap<>();
    return taken;
  }

  /** Starts a scan of all services and nodes, or extends the running one. */
  synchronized void requestAll() {
    boolean first = scanQueriedNanos.isEmpty();
    scanQueriedNanos = OptionalLong.of(clockNanos.getAsLong());
    if (first) {
      countScans(1);
    }
  }

  Subscription retainAll() {
    return hold(this::countScans);
  }

  private synchronized void countScans(int change) {
    scansRetained += change;
    onChanged.run();
  }

  synchronized boolean wantsScan() {
    return scansRetained > 0;
  }

  /** Releases the scan started by {@code requestAll} if it has not been requested recently. */
  synchronized void expire() {
    if (scanQueriedNanos.isPresent()
        && clockNanos.getAsLong() - scanQueriedNanos.getAsLong() > ALL_NANOS) {
      scanQueriedNanos = OptionalLong.empty();
      countScans(-1);
    }
  }
}
