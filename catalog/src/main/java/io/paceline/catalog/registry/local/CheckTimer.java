package io.paceline.catalog.registry.local;

/**
 * The clock and threads of health checks. Scheduled and executed tasks run serially, in order, on
 * the timer thread. Callbacks run on other threads.
 */
interface CheckTimer extends AutoCloseable {
  /** A scheduled task that can be cancelled. */
  @FunctionalInterface
  interface Pending {
    void cancel();
  }

  long nanoTime();

  /** Runs a task on the timer thread. After {@link #close}, drops the task and returns false. */
  boolean execute(Runnable task);

  /** Runs a task on the timer thread after a delay. After {@link #close}, the task is dropped. */
  Pending schedule(long delayNanos, Runnable task);

  /** Runs a blocking task on a worker immediately. After {@link #close}, the task is dropped. */
  void block(Runnable task);

  @Override
  void close();
}
