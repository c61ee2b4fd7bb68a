package io.paceline.common.concurrent;

import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A scheduled executor with one thread that logs what its tasks throw. The future of a single task
 * still fails, and a periodic task runs again. The JDK's executor logs nothing, not even for {@link
 * #execute}, and ends a periodic task at its first failure.
 */
public final class LoggingScheduler extends ScheduledThreadPoolExecutor {
  /** The thread starts with the first task. */
  public LoggingScheduler(ThreadFactory thread) {
    super(1, thread);
  }

  // execute() and submit() call these two.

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
