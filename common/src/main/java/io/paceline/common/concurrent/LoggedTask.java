package io.paceline.common.concurrent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task that catches and logs any exception or {@link Error}. Use it for each task whose future is
 * not read: scheduled executors, Netty's {@code schedule} and the stages of a {@code
 * CompletableFuture} keep a failure in that future, and a periodic task that throws is never run
 * again.
 *
 * <p>Don't wrap a task that the caller waits for, because its future reports the failure.
 */
public final class LoggedTask implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(LoggedTask.class);

  private final Runnable task;

  private LoggedTask(Runnable task) {
    this.task = task;
  }

  /** Wraps a task. */
  public static Runnable of(Runnable task) {
    return new LoggedTask(task);
  }

  @Override
  public void run() {
    try {
      task.run();
    } catch (Throwable e) {
      log(Thread.currentThread(), e);
    }
  }

  /** Logs a task failure. Also used as the uncaught exception handler for Paceline's threads. */
  static void log(Thread thread, Throwable thrown) {
    LOG.error("internal error in a task on thread {}", thread.getName(), thrown);
  }
}
