package io.paceline.consul.merge;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Tasks for the thread of a component that may be closed at any time. */
public final class Tasks {
  private Tasks() {}

  /** Completes after the task, or immediately if the executor is shut down. */
  public static CompletableFuture<Void> runUnlessClosed(Executor executor, Runnable task) {
    try {
      return CompletableFuture.runAsync(task, executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(null);
    }
  }
}
