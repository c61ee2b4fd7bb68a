package io.paceline.http.blocking;

import io.paceline.common.concurrent.LoggedTask;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/**
 * The bounded pool for the work of single requests. Clients can multiply that work, so it must not
 * run on {@code SharedThreads}, which starts a thread whenever none is idle.
 */
public final class RequestPool {
  /**
   * Not the pool itself: on two cores CompletableFuture replaces it with a thread for each task.
   */
  public static final Executor EXECUTOR =
      task -> ForkJoinPool.commonPool().execute(LoggedTask.of(task));

  private RequestPool() {}
}
