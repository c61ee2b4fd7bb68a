package io.paceline.common.internal.concurrent;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A thread that drains a queue of tasks, in the order in which they are due. Failures are logged,
 * and tasks wait while the heap is full. Thread-safe.
 *
 * <p>Use it where each task schedules the next, as watches and health checks do. Tracing agents
 * such as OpenTelemetry's instrument the JDK's executors, so that a task runs in its submitter's
 * trace. There, the whole chain would join the trace of the request that started it.
 */
public final class TaskLoop {
  /** About 146 years, which keeps the due time from overflowing. */
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

  private record Task(long dueNanos, long sequence, Runnable work) {}

  private final long startNanos = System.nanoTime();
  private final Thread thread;

  // Guarded by this.
  private final NavigableSet<Task> tasks =
      new TreeSet<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::sequence));
  private long submitted;
  private boolean shutdown;

  private TaskLoop(ThreadFactory threads) {
    thread = threads.newThread(this::drain);
  }

  /** Starts the thread at once, because the process may later be unable to start one. */
  public static TaskLoop start(ThreadFactory threads) {
    TaskLoop loop = new TaskLoop(threads);
    loop.thread.start();
    return loop;
  }

  /** Queues a task, or returns false if the loop is shut down. */
  public boolean execute(Runnable work) {
    return add(0, work) != null;
  }

  /** Queues a task, unless the loop is shut down. Running the result cancels it. */
  public Runnable schedule(long delayNanos, Runnable work) {
    Task task = add(delayNanos, work);
    return task == null ? () -> {} : () -> remove(task);
  }

  /** Drops the tasks that are not due yet. The thread runs the others, and then ends. */
  public synchronized void shutdown() {
    shutdown = true;
    long nowNanos = nowNanos();
    tasks.removeIf(task -> task.dueNanos > nowNanos);
    notifyAll();
  }

  /** Drops all tasks, and interrupts the one that is running. The thread then ends. */
  public synchronized void shutdownNow() {
    shutdown = true;
    tasks.clear();
    thread.interrupt();
  }

  public synchronized boolean isShutdown() {
    return shutdown;
  }

  private synchronized @Nullable Task add(long delayNanos, Runnable work) {
    if (shutdown) {
      return null;
    }
    long dueNanos = nowNanos() + Math.clamp(delayNanos, 0, MAX_DELAY_NANOS);
    Task task = new Task(dueNanos, submitted++, LoggedTask.of(work));
    tasks.add(task);
    if (tasks.first().sequence == task.sequence) {
      notifyAll();
    }
    return task;
  }

  private synchronized void remove(Task task) {
    tasks.remove(task);
  }

  private void drain() {
    while (runNext()) {
      // Between tasks, no variable may keep the last one, or what it refers to, in memory.
    }
  }

  private boolean runNext() {
    Task task = take();
    if (task == null) {
      return false;
    }
    FailStop.awaitHeap(); // a task that ran out of memory halfway would not schedule its successor
    task.work.run();
    return true;
  }

  /** Waits for the next task, or returns null once there will be none. */
  private synchronized @Nullable Task take() {
    while (!(shutdown && tasks.isEmpty())) {
      long waitNanos = tasks.isEmpty() ? MAX_DELAY_NANOS : tasks.first().dueNanos - nowNanos();
      if (waitNanos <= 0) {
        Thread.interrupted(); // an interrupt that the last task left must not hit this one
        Task first = tasks.first();
        tasks.remove(first); // unlike pollFirst, this allocates nothing
        return first;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
      } catch (InterruptedException | OutOfMemoryError _) {
        // Only a shutdown ends the thread. An interrupt while the heap is full throws the error.
      }
    }
    return null;
  }

  private long nowNanos() {
    return System.nanoTime() - startNanos;
  }
}
