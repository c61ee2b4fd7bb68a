package io.paceline.gossip.wan.node;

import io.paceline.catalog.Subscription;
import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.wan.Wan;
import io.paceline.gossip.wan.limits.WanNames;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** The services that a member imports, and the queries that wait for them. Thread-safe. */
final class ImportedNames {
  static final int QUERIED_MAX = 1_024;
  static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long WAIT_MILLIS = 1_000;

  /** Names that are examined for one eviction. */
  private static final int EVICTION_SCAN = 32;

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Predicate<String> hasInstances;
  private final LongSupplier clockNanos;
  private final Runnable onChanged;

  private final Map<String, CompletableFuture<Void>> queried = new ConcurrentHashMap<>();
  private final ArrayDeque<String> evictionOrder = new ArrayDeque<>(); // guarded by this
  private final Map<String, Integer> retained = new HashMap<>(); // guarded by this
  private final Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
  private volatile long allQueriedNanos;

  ImportedNames(Predicate<String> hasInstances, LongSupplier clockNanos, Runnable onChanged) {
    this.hasInstances = hasInstances;
    this.clockNanos = clockNanos;
    this.onChanged = onChanged;
  }

  /** See {@link Wan#importService}; without {@code linked} there is nothing to wait for. */
  CompletableFuture<Void> query(String service, boolean linked) {
    String name = WanNames.fold(service);
    if (name.equals(Wan.ALL)) {
      allQueriedNanos = clockNanos.getAsLong();
    }
    CompletableFuture<Void> imported = queried.get(name);
    if (imported == null) {
      imported = WanNames.isValid(name) ? add(name, linked) : DONE;
    }
    return imported.isDone()
        ? imported
        : imported.thenApplyAsync(done -> null, SharedThreads.EXECUTOR); // off the loop
  }

  private synchronized CompletableFuture<Void> add(String name, boolean linked) {
    boolean full = queried.size() >= QUERIED_MAX && !name.equals(Wan.ALL);
    if (queried.containsKey(name) || (full && !evict())) {
      return queried.getOrDefault(name, DONE);
    }
    CompletableFuture<Void> imported = DONE;
    if (linked) {
      imported =
          new CompletableFuture<Void>().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS);
      waiting.put(name, imported);
    }
    queried.put(name, imported);
    evictionOrder.add(name);
    onChanged.run();
    return imported;
  }

  /** Queries for random names must not displace a service that may have to fail over. */
  private boolean evict() {
    for (int i = 0; i < EVICTION_SCAN; i++) {
      String name = evictionOrder.remove();
      if (!name.equals(Wan.ALL) && !waiting.containsKey(name) && !hasInstances.test(name)) {
        queried.remove(name);
        return true;
      }
      evictionOrder.add(name);
    }
    return false;
  }

  Subscription retain(String service) {
    String name = WanNames.fold(service);
    if (!WanNames.isValid(name)) {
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
    if ((first || retained.remove(name, 0)) && !queried.containsKey(name)) {
      onChanged.run();
    }
  }

  synchronized Set<String> all() {
    Set<String> all = new TreeSet<>(queried.keySet());
    all.addAll(retained.keySet());
    return all;
  }

  /** Completes the queries whose responses have arrived, and ends an unused import of all. */
  void settle(Predicate<String> isSettled) {
    waiting.forEach(
        (name, imported) -> {
          if (imported.isDone() || isSettled.test(name)) {
            waiting.remove(name, imported);
            imported.complete(null);
          }
        });
    if (queried.containsKey(Wan.ALL) && clockNanos.getAsLong() - allQueriedNanos > ALL_NANOS) {
      endAll();
    }
  }

  private synchronized void endAll() {
    queried.remove(Wan.ALL);
    evictionOrder.remove(Wan.ALL);
    onChanged.run();
  }
}
