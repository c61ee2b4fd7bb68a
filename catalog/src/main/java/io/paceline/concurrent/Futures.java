package io.paceline.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** What {@link CompletableFuture} lacks. */
public final class Futures {
  /** Shared, so that a call with nothing to wait for allocates nothing. */
  public static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private Futures() {}

  /** Starts an operation. If that throws, even an {@link Error}, the returned future fails. */
  public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> operation) {
    return CompletableFuture.completedFuture(operation).thenCompose(Supplier::get);
  }

  /** The failure without the {@link CompletionException} that a dependent stage wraps it in. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }
}
