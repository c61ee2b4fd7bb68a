package io.paceline.catalog.internal.balancer;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.Routing;
import io.paceline.common.internal.concurrent.Futures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A single {@link Balancer#callAsync} invocation, including its retries. */
final class AsyncCall<T extends @Nullable Object> {
  private final Delivery delivery;
  private final Function<ServiceEntry, ? extends CompletionStage<T>> call;
  private final Function<? super T, CallOutcome> outcome;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  AsyncCall(
      Delivery delivery,
      Function<ServiceEntry, ? extends CompletionStage<T>> call,
      Function<? super T, CallOutcome> outcome) {
    this.delivery = delivery;
    this.call = call;
    this.outcome = outcome;
  }

  CompletableFuture<T> start(Balancer balancer, Routing routing) {
    Futures.attempt(() -> balancer.loaded(routing))
        .thenRun(
            () ->
                balancer
                    .choose(routing)
                    .map(ChosenEntry::begin)
                    .ifPresentOrElse(this::send, () -> fail(balancer.noInstance(routing))))
        .exceptionally(this::fail);
    return result;
  }

  private void send(Attempt attempt) {
    result.whenComplete((_, _) -> attempt.close());
    if (result.isDone()) {
      return; // the caller has canceled the call
    }
    call.apply(attempt.entry())
        .thenAccept(
            response -> {
              attempt.end(outcome.apply(response));
              result.complete(response);
            })
        .exceptionally(failure -> retry(attempt, Futures.unwrap(failure)))
        .exceptionally(this::fail);
  }

  private @Nullable Void retry(Attempt attempt, Throwable failure) {
    if (failure instanceof IOException e) {
      CallAttempt.retryFailedFunction(attempt, e, delivery)
          .ifPresentOrElse(this::send, () -> fail(e));
      return null;
    }
    attempt.end(
        failure instanceof TimeoutException ? CallOutcome.NO_RESPONSE : CallOutcome.CANCELLED);
    return fail(failure);
  }

  private @Nullable Void fail(Throwable failure) {
    result.completeExceptionally(Futures.unwrap(failure));
    return null;
  }
}
