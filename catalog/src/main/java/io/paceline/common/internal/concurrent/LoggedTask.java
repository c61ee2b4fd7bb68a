package io.paceline.common.internal.concurrent;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task wrapper that catches and logs any exception or {@link Error}. Use it for fire-and-forget
 * tasks. Otherwise failures go unnoticed, because scheduled executors, Netty's {@code schedule} and
 * {@code CompletableFuture} stages only record them in the returned future. A periodic task that
 * throws would also never run again.
 *
 * <p>Don't wrap a task if the caller waits on its future, since the future already reports the
 * failure.
 */
public final class LoggedTask implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(LoggedTask.class);
  private static final RepeatFilter FAILURES = new RepeatFilter();

  private final Runnable task;

  private LoggedTask(Runnable task) {
    this.task = task;
  }

  /** Wraps a task so that its failures are logged instead of thrown. */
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
    try {
      if (FAILURES.isNew(thrown, System.nanoTime())) {
        log.error(
            "internal error in a task on thread {}; please report it", thread.getName(), thrown);
      }
    } catch (OutOfMemoryError _) {
      // Losing the message is better than ending the event loop or the periodic task.
    }
  }
}
