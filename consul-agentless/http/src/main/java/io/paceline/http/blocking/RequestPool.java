package io.paceline.http.blocking;

import io.paceline.common.concurrent.LoggedTask;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/**
 * The bounded pool for per-request work. Clients control the amount of this work, so it must not
 * run on {@code SharedThreads}, which starts a new thread whenever none is idle.
 */
public final class RequestPool {
  /** Wraps the common pool, since on two cores CompletableFuture would use a thread per task. */
  public static final Executor EXECUTOR =
      task -> ForkJoinPool.commonPool().execute(LoggedTask.of(task));

  private RequestPool() {}
}
