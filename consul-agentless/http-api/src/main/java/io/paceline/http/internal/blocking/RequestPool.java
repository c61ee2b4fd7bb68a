package io.paceline.http.internal.blocking;

import io.paceline.common.internal.concurrent.LoggedTask;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/**
 * The bounded pool for per-request work. Clients control the amount of this work, so it must not
 * run on {@code SharedThreads}, which starts a new thread whenever none is idle.
 */
public final class RequestPool {
  /**
   * Runs tasks on the common pool. The pool is wrapped because, on a two-core machine,
   * CompletableFuture would otherwise start a thread for each task.
   */
  public static final Executor EXECUTOR =
      task -> ForkJoinPool.commonPool().execute(LoggedTask.of(task));

  private RequestPool() {}
}
