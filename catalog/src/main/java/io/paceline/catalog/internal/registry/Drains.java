package io.paceline.catalog.internal.registry;

import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.concurrent.Futures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits until a registry's peers have acknowledged its drains. Thread-safe. */
final class Drains {
  /** How long a drained instance is expected to take to stop: a typical shutdown grace period. */
  static final Duration STOP_TIME = Duration.ofSeconds(30);

  private final BooleanSupplier hasServices;
  private final List<Supplier<CompletableFuture<Acknowledgements>>> acknowledgers =
      new CopyOnWriteArrayList<>();
  private final AtomicReference<@Nullable CompletableFuture<Acknowledgements>> allDrained =
      new AtomicReference<>();

  Drains(BooleanSupplier hasServices) {
    this.hasServices = hasServices;
  }

  void addAcknowledger(Supplier<CompletableFuture<Acknowledgements>> acknowledger) {
    acknowledgers.add(acknowledger);
  }

  /**
   * Drains the whole node. Later calls share the outcome of the first.
   *
   * @param publish marks every service as draining, and completes once readers see that
   */
  CompletableFuture<Acknowledgements> drainAll(Supplier<CompletableFuture<Void>> publish) {
    CompletableFuture<Acknowledgements> first = new CompletableFuture<>();
    CompletableFuture<Acknowledgements> earlier = allDrained.compareAndExchange(null, first);
    if (earlier != null) {
      return earlier.copy();
    }
    publish
        .get()
        .thenCompose(
            _ ->
                hasServices.getAsBoolean()
                    ? acknowledged()
                    : CompletableFuture.completedFuture(Acknowledgements.NONE))
        .whenComplete(
            (outcome, failure) -> {
              if (failure == null) {
                RegistryLogger.onAllDrained(outcome);
                first.complete(outcome);
              } else {
                first.completeExceptionally(Futures.unwrap(failure));
              }
            });
    return first.copy();
  }

  /** Returns a future that completes once everything published so far has been acknowledged. */
  CompletableFuture<Acknowledgements> acknowledged() {
    CompletableFuture<Acknowledgements> all =
        CompletableFuture.completedFuture(Acknowledgements.NONE);
    for (Supplier<CompletableFuture<Acknowledgements>> acknowledger : acknowledgers) {
      all = all.thenCombine(acknowledger.get(), Acknowledgements::and);
    }
    return all;
  }
}
