package io.paceline.catalog.front;

import io.paceline.common.concurrent.CoalescedTask;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.common.validation.Names;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * The callers that wait for the first answer about a service. A wait ends when the sources no
 * longer report the answer as pending, or after the longest wait. Callers that wait for the same
 * service share one timer. Thread-safe.
 */
final class AnswerWaits {
  /**
   * The limit on waits, because DNS clients choose the names. Beyond it, a query is answered at
   * once, as unknown.
   */
  static final int MAX_WAITS = 32_768;

  private record Key(String service, Scope scope) {}

  private final BiPredicate<String, Scope> isPending;
  private final Duration maxWait;
  private final Map<Key, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

  /** Runs on a shared thread, because many waits must not delay the thread of a source. */
  private final CoalescedTask recheck =
      new CoalescedTask("the wait for a service", this::endAnswered, SharedThreads.EXECUTOR);

  AnswerWaits(BiPredicate<String, Scope> isPending, Duration maxWait) {
    this.isPending = isPending;
    this.maxWait = maxWait;
  }

  /**
   * Returns a separate future for each caller, so that cancelling or blocking it affects no other
   * caller.
   */
  CompletableFuture<Void> await(String service, Scope scope) {
    if (waits.size() >= MAX_WAITS) {
      return Futures.DONE;
    }
    Key key = new Key(Names.lowerCase(service), scope);
    CompletableFuture<Void> wait = waits.computeIfAbsent(key, absent -> newWait());
    // The caller's future completes after the removal, so that its next call starts a new wait.
    CompletableFuture<Void> ended =
        wait.thenRun(() -> waits.remove(key, wait)).thenRunAsync(() -> {}, SharedThreads.EXECUTOR);
    if (!isPending.test(service, scope)) { // the answer has arrived before the wait was added
      wait.complete(null);
    }
    return ended;
  }

  private CompletableFuture<Void> newWait() {
    return SharedThreads.completeAfter(maxWait, new CompletableFuture<>(), null);
  }

  /** Ends the waits whose answers are no longer pending. */
  void onChange() {
    if (!waits.isEmpty()) {
      recheck.wake();
    }
  }

  private void endAnswered() {
    waits.forEach(
        (key, wait) -> {
          if (!isPending.test(key.service(), key.scope())) {
            wait.complete(null);
          }
        });
  }
}
