package io.paceline.gossip.wan.node;

import io.paceline.catalog.Subscription;
import io.paceline.concurrent.Futures;
import io.paceline.concurrent.SharedThreads;
import io.paceline.gossip.wan.Wan;
import io.paceline.validation.Names;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The services that a member imports, and the queries that wait for them. A name is never refused.
 * The table stays bounded, because it keeps only names with imported instances, and the engine
 * limits those. Thread-safe.
 */
final class ImportedNames {
  /** Beyond this many names, those without imported instances are evicted. */
  static final int EVICTION_SIZE = 1_024;

  static final long ALL_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long WAIT_MILLIS = 1_000;

  /** Names that queries wait for; further queries are answered at once, as unknown. */
  private static final int WAITING_MAX = 32_768;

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
  private final Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
  private volatile long allQueriedNanos;

  /**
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

  /** See {@link Wan#importService}. */
  CompletableFuture<Void> query(String service) {
    String name = Names.lowerCase(service);
    if (name.equals(Wan.ALL)) {
      allQueriedNanos = clockNanos.getAsLong();
    }
    if (!queried.contains(name)) {
      if (!Names.isValid(name)) {
        return Futures.DONE;
      }
      add(name);
    }
    return isPending.test(name) && waiting.size() < WAITING_MAX ? await(name) : Futures.DONE;
  }

  private CompletableFuture<Void> await(String name) {
    CompletableFuture<Void> created = new CompletableFuture<>();
    CompletableFuture<Void> response = waiting.putIfAbsent(name, created);
    if (response == null) {
      response = SharedThreads.completeAfter(Duration.ofMillis(WAIT_MILLIS), created, null);
      response.thenRun(() -> waiting.remove(name, created));
    }
    if (!isPending.test(name)) { // it has arrived meanwhile
      response.complete(null);
    }
    return response.thenApplyAsync(done -> null, SharedThreads.EXECUTOR); // off the loop
  }

  private synchronized void add(String name) {
    if (queried.add(name)) {
      evict();
      evictionOrder.add(name);
      noteQueried(name, true);
    }
  }

  /** Queries for random names must not displace a service that may have to fail over. */
  private void evict() {
    for (int i = 0; i < EVICTION_SCAN && queried.size() > EVICTION_SIZE; i++) {
      String name = evictionOrder.remove();
      if (name.equals(Wan.ALL) || waiting.containsKey(name) || hasInstances.test(name)) {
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

  /** Opposite changes cancel, so that they do not pile up while no engine takes them. */
  private void noteChange(String name, boolean wanted) {
    if (!changes.remove(name, !wanted)) {
      changes.put(name, wanted);
    }
    onChanged.run();
  }

  /** The names that have become wanted (true) or unwanted since the last call. */
  synchronized Map<String, Boolean> takeChanges() {
    Map<String, Boolean> taken = changes;
    changes = new LinkedHashMap<>();
    return taken;
  }

  /** Completes the queries whose responses have arrived. */
  void settle() {
    waiting.forEach(
        (name, response) -> {
          if (!isPending.test(name)) {
            response.complete(null);
          }
        });
  }

  /** Ends an import of all services that is no longer queried. */
  void expire() {
    if (queried.contains(Wan.ALL) && clockNanos.getAsLong() - allQueriedNanos > ALL_NANOS) {
      endAll();
    }
  }

  private synchronized void endAll() {
    queried.remove(Wan.ALL);
    evictionOrder.remove(Wan.ALL);
    noteQueried(Wan.ALL, false);
  }
}
