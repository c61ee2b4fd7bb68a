package io.paceline.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The threads that complete futures, and that run listeners without an executor of their own. They
 * are daemon threads, start on demand, and end after a minute without work, so there is nothing to
 * close.
 *
 * <p>A task never waits for a thread, so a blocked listener delays no other listener. Callers must
 * submit one task at a time per listener, as {@link CoalescedTask} does. That keeps the events in
 * order, and keeps the number of threads proportional to the number of listeners.
 *
 * <p>They replace the default executor of {@link CompletableFuture}, which on JDK 17 starts a
 * thread for each task if there are fewer than three cores.
 */
public final class SharedThreads {
  private static final AtomicInteger STARTED = new AtomicInteger();

  /** Shared by all nodes of the process; never rejects a task. */
  public static final Executor EXECUTOR = Executors.newCachedThreadPool(SharedThreads::newThread);

  private SharedThreads() {}

  /** Completes a future on a shared thread, so that chained code cannot block the caller. */
  public static <T> void complete(CompletableFuture<T> future, @Nullable T value) {
    EXECUTOR.execute(() -> future.complete(value));
  }

  /** Like {@link #complete}, with a failure. */
  public static void fail(CompletableFuture<?> future, Throwable cause) {
    EXECUTOR.execute(() -> future.completeExceptionally(cause));
  }

  /** The thread is shared, so it inherits no thread locals or class loader from its creator. */
  private static Thread newThread(Runnable task) {
    String name = "paceline-shared-" + STARTED.incrementAndGet();
    Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
    thread.setContextClassLoader(SharedThreads.class.getClassLoader());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(LoggedTask::log);
    return thread;
  }
}
