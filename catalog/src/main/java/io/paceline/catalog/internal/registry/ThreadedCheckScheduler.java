package io.paceline.catalog.internal.registry;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.concurrent.TaskLoop;
import java.time.Duration;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A timer backed by one scheduler thread plus one worker thread per running callback. Each check
 * runs one callback at a time, so the number of workers is bounded by the number of checks. All
 * threads are daemons. Workers exit after an idle timeout. The scheduler thread stays, because the
 * process may be unable to start another one. Thread-safe.
 */
final class ThreadedCheckScheduler implements CheckScheduler {
  private static final long IDLE_SECONDS = 30;
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

  private final OwnedThreads threads;
  private final TaskLoop timer;
  private final ThreadPoolExecutor workers;

  ThreadedCheckScheduler(String threadName) {
    threads = new OwnedThreads(threadName);
    timer = TaskLoop.start(threads);
    // Use an unbounded pool with no queue, so that healthy callbacks never time out waiting behind
    // hung ones.
    workers =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads,
            new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public boolean execute(Runnable task) {
    return timer.execute(task);
  }

  @Override
  public Pending schedule(long delayNanos, Runnable task) {
    return timer.schedule(delayNanos, task)::run;
  }

  @Override
  public void block(Runnable task) {
    SharedThreads.handOver(workers, task);
  }

  /**
   * Interrupts running callbacks and stops all threads. A callback that ignores interruption keeps
   * its thread alive.
   */
  @Override
  public void close() {
    timer.shutdownNow();
    workers.shutdownNow();
    threads.join(SHUTDOWN_TIMEOUT);
  }
}
