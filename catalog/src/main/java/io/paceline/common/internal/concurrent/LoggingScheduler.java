package io.paceline.common.internal.concurrent;

import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A single-threaded scheduled executor that logs task failures. If a one-shot task throws, its
 * future still fails; if a periodic task throws, it stays scheduled. By contrast, the JDK executor
 * logs nothing, even for {@link #execute}, and cancels a periodic task after its first failure.
 * Tasks wait while the heap is full.
 */
public final class LoggingScheduler extends ScheduledThreadPoolExecutor {
  /** Creates a scheduler whose thread starts when the first task is submitted. */
  public LoggingScheduler(ThreadFactory thread) {
    super(1);
    setThreadFactory(work -> thread.newThread(() -> runWorker(work)));
  }

  /** The JDK replaces a worker that has died, but tries only once, while the heap is still full. */
  private void runWorker(Runnable work) {
    Runnable replace = this::prestartCoreThread;
    try {
      work.run();
    } catch (OutOfMemoryError _) {
      FailStop.whenHeapAllows(replace);
    }
  }

  /** A task that ran out of memory halfway would not schedule its successor. */
  @Override
  protected void beforeExecute(Thread thread, Runnable task) {
    FailStop.awaitHeap();
  }

  // execute() and submit() delegate to the two schedule() methods.

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    Callable<V> logged =
        () -> {
          try {
            return task.call();
          } catch (Exception | Error e) {
            LoggedTask.log(Thread.currentThread(), e);
            throw e;
          }
        };
    return super.schedule(logged, delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long initialDelay, long period, TimeUnit unit) {
    return super.scheduleAtFixedRate(LoggedTask.of(task), initialDelay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long initialDelay, long delay, TimeUnit unit) {
    return super.scheduleWithFixedDelay(LoggedTask.of(task), initialDelay, delay, unit);
  }
}
