package io.paceline.catalog.internal.lookup;

import static java.util.stream.Collectors.groupingBy;

import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.Names;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Tracks callers that are waiting for a service to load. A caller is released once the source is no
 * longer loading the service, or when its timeout expires. Thread-safe.
 */
final class AnswerWaits {
  /**
   * Caps the number of waiters, because DNS clients can query arbitrary names. Once the cap is
   * reached, queries report the service as unknown instead of waiting.
   */
  static final int MAX_WAITS = 32_768;

  /** One waiting caller. An empty {@code service} means the whole catalog. */
  private record Wait(Optional<String> service, CompletableFuture<Void> ended) {}

  private final Predicate<Optional<String>> isPending;
  private final Set<Wait> waits = ConcurrentHashMap.newKeySet();

  /**
   * Rechecks the waiters. Runs on a shared thread so that a large number of waiters cannot stall a
   * source's thread.
   */
  private final CoalescedTask recheck =
      new CoalescedTask("the wait for a service", this::endAnswered, SharedThreads.EXECUTOR);

  AnswerWaits(Predicate<Optional<String>> isPending) {
    this.isPending = isPending;
  }

  /**
   * Returns a future that completes when loading finishes or times out. Canceling or completing it
   * does not affect other waiters.
   */
  CompletableFuture<Void> await(Optional<String> service, Duration timeout) {
    if (timeout.compareTo(Duration.ZERO) <= 0 || waits.size() >= MAX_WAITS) {
      return Futures.DONE;
    }
    Wait wait = new Wait(service.map(Names::lowerCase), new CompletableFuture<>());
    waits.add(wait);
    wait.ended().whenComplete((_, _) -> waits.remove(wait));
    if (!isPending.test(service)) { // the answer arrived before the waiter was added
      end(wait);
    }
    return SharedThreads.completeAfter(timeout, wait.ended(), null);
  }

  /** Releases the callers whose service is no longer loading. */
  void onChange() {
    if (!waits.isEmpty()) {
      recheck.wake();
    }
  }

  private void endAnswered() {
    waits.stream()
        .collect(groupingBy(Wait::service))
        .forEach(
            (service, callers) -> {
              if (!isPending.test(service)) {
                callers.forEach(this::end);
              }
            });
  }

  private void end(Wait wait) {
    if (waits.remove(wait)) {
      SharedThreads.complete(wait.ended(), null);
    }
  }
}
