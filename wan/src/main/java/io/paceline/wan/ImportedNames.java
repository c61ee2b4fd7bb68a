package io.paceline.wan;

import static io.paceline.catalog.source.CatalogSource.ALL;

import io.paceline.catalog.Subscription;
import io.paceline.common.validation.Names;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The services that a member imports. A name is never refused. The table stays bounded, because it
 * keeps only names with imported instances, and the engine limits those. Thread-safe.
 */
final class ImportedNames {
  /** Beyond this many names, those without imported instances are evicted. */
  static final int EVICTION_SIZE = 1_024;

  static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Beyond this many names, even those with a pending response are evicted. */
  private static final int PENDING_MAX = 32_768;

  /** Old names that are examined for each new one. */
  private static final int EVICTION_SCAN = 8;

  private final Predicate<String> hasInstances;
  private final Predicate<String> isPending;
  private final LongSupplier clockNanos;
  private final Runnable onChanged;

  private final Set<String> queried = ConcurrentHashMap.newKeySet();
  private final ArrayDeque<String> evictionOrder = new ArrayDeque<>(); // guarded by this
  private final Map<String, Integer> retained = new HashMap<>(); // guarded by this
  private Map<String, Boolean> changes = new LinkedHashMap<>(); // guarded by this
  private volatile long allQueriedNanos;

  /**
   * Creates an empty table.
   *
   * @param hasInstances whether instances of a service are imported
   * @param isPending whether a response about a service is about to arrive
   */
  ImportedNames(
      Predicate<String> hasInstances,
      Predicate<String> isPending,
      LongSupplier clockNanos,
      Runnable onChanged) {
    this.hasInstances = hasInstances;
    this.isPending = isPending;
    this.clockNanos = clockNanos;
    this.onChanged = onChanged;
  }

  /** Implements {@code RemoteCatalogs.request}. */
  boolean request(String service) {
    String name = Names.lowerCase(service);
    if (name.equals(ALL)) {
      allQueriedNanos = clockNanos.getAsLong();
    }
    if (!queried.contains(name)) {
      if (!Names.isValid(name)) {
        return false;
      }
      add(name);
    }
    return isPending.test(name);
  }

  private synchronized void add(String name) {
    if (queried.add(name)) {
      evict();
      evictionOrder.add(name);
      noteQueried(name, true);
    }
  }

  /**
   * Evicts old names, but only those without instances, so that queries for random names cannot
   * displace a service that may have to fail over.
   */
  private void evict() {
    for (int i = 0; i < EVICTION_SCAN && queried.size() > EVICTION_SIZE; i++) {
      String name = evictionOrder.remove();
      boolean awaited = queried.size() <= PENDING_MAX && isPending.test(name);
      if (name.equals(ALL) || awaited || hasInstances.test(name)) {
        evictionOrder.add(name);
      } else {
        queried.remove(name);
        noteQueried(name, false);
      }
    }
  }

  Subscription retain(String service) {
    String name = Names.lowerCase(service);
    if (!Names.isValid(name)) {
      return () -> {};
    }
    count(name, 1);
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (!closed.getAndSet(true)) {
        count(name, -1);
      }
    };
  }

  private synchronized void count(String name, int change) {
    boolean first = retained.merge(name, change, Integer::sum) == change;
    if ((first || retained.remove(name, 0)) && !queried.contains(name)) {
      noteChange(name, first);
    }
  }

  private void noteQueried(String name, boolean isQueried) {
    if (!retained.containsKey(name)) {
      noteChange(name, isQueried);
    }
  }

  /**
   * Records a change. Opposite changes cancel out, so that they do not pile up while no engine
   * takes them.
   */
  private void noteChange(String name, boolean wanted) {
    if (!changes.remove(name, !wanted)) {
      changes.put(name, wanted);
    }
    onChanged.run();
  }

  /** Returns the names that have become wanted (true) or unwanted since the last call. */
  synchronized Map<String, Boolean> takeChanges() {
    Map<String, Boolean> taken = changes;
    changes = new LinkedHashMap<>();
    return taken;
  }

  /** Ends a scan that is no longer queried. */
  void expire() {
    if (queried.contains(ALL) && clockNanos.getAsLong() - allQueriedNanos > ALL_NANOS) {
      endAll();
    }
  }

  private synchronized void endAll() {
    queried.remove(ALL);
    evictionOrder.remove(ALL);
    noteQueried(ALL, false);
  }
}
