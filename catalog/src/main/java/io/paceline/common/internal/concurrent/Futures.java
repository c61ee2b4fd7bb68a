package io.paceline.common.internal.concurrent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Static utility methods for {@link CompletableFuture}. */
public final class Futures {
  /** A shared completed future, which saves an allocation when there is nothing to wait for. */
  public static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private Futures() {}

  /**
   * Starts an asynchronous operation, converting anything it throws (including an {@link Error})
   * into a failed future.
   */
  public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> operation) {
    return CompletableFuture.completedFuture(operation).thenCompose(Supplier::get);
  }

  /**
   * Like {@link CompletableFuture#join}, but rethrows runtime exceptions unwrapped and converts
   * {@link IOException} to {@link UncheckedIOException}.
   */
  public static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      Throwable cause = unwrap(e);
      if (cause instanceof IOException failure) {
        throw new UncheckedIOException(failure);
      }
      throw cause instanceof RuntimeException failure ? failure : e;
    }
  }

  /**
   * Logs an error if a fire-and-forget future fails. Ignores failures caused by cancellation or a
   * closed executor.
   */
  public static void logFailure(CompletionStage<?> stage) {
    stage.whenComplete(
        (_, failure) -> {
          Throwable cause = failure == null ? null : unwrap(failure);
          if (cause != null
              && !(cause instanceof CancellationException)
              && !(cause instanceof RejectedExecutionException)) {
            LoggedTask.log(Thread.currentThread(), cause);
          }
        });
  }

  /**
   * Returns the underlying failure, stripping any {@link CompletionException} wrappers added by
   * dependent stages.
   */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }
}
