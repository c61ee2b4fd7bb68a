package io.paceline.catalog.registry.local;

import io.paceline.common.concurrent.LoggingScheduler;
import io.paceline.common.concurrent.OwnedThreads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * One timer thread, and a worker for each callback that is running. A check runs one callback at a
 * time, so the number of checks limits the number of workers. All threads are daemons and end when
 * they are idle for a while. Thread-safe.
 */
final class ThreadedTimer implements CheckTimer {
  private static final long IDLE_SECONDS = 30;
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

  private final OwnedThreads threads;
  private final LoggingScheduler timer;
  private final ThreadPoolExecutor workers;

  ThreadedTimer(String threadName) {
    threads = new OwnedThreads(threadName);
    timer = new LoggingScheduler(threads);
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    // Unbounded and without a queue, so that hung callbacks cannot make healthy ones time out.
    workers =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public boolean execute(Runnable task) {
    return offer(timer, task);
  }

  private static boolean offer(Executor executor, Runnable task) {
    try {
      executor.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  @Override
  public Pending schedule(long delayNanos, Runnable task) {
    try {
      Future<?> future = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
      return () -> future.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {}; // the caller was running when the timer was closed
    }
  }

  @Override
  public void block(Runnable task) {
    offer(workers, task);
  }

  /** Interrupts callbacks and stops all threads, except those that ignore the interrupt. */
  @Override
  public void close() {
    timer.shutdownNow();
    workers.shutdownNow();
    threads.join(SHUTDOWN_TIMEOUT);
  }
}
