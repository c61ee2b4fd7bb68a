package io.paceline.concurrent;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task that feeds one listener. It runs on the listener's executor after every wake-up, but
 * never concurrently: wake-ups that come while it waits or runs are coalesced into one more run. So
 * a slow executor costs one queued task.
 *
 * <p>If the executor rejects the task, the next wake-up submits it again. Safe for use by many
 * threads.
 */
public final class CoalescedTask {
  private static final Logger LOG = LoggerFactory.getLogger(CoalescedTask.class);

  private final String listener;
  private final Runnable task;
  private final Executor executor;

  /** The thread that raises it from 0 submits the task. */
  private final AtomicInteger wakeUps = new AtomicInteger();

  private volatile boolean rejected;
  private volatile boolean closed;

  /**
   * A task that waits for its first wake-up.
   *
   * @param listener its name in the log, such as "a membership listener"
   * @param task calls the listener through {@link #call}
   */
  public CoalescedTask(String listener, Runnable task, Executor executor) {
    this.listener = listener;
    this.task = LoggedTask.of(task);
    this.executor = Objects.requireNonNull(executor, "executor");
  }

  /** Makes the task run once more. */
  public void wake() {
    if (wakeUps.getAndIncrement() == 0) {
      submit();
    }
  }

  /** Calls the listener from within the task, unless closed. What the listener throws is logged. */
  public void call(Runnable callback) {
    if (closed) {
      return;
    }
    try {
      callback.run();
    } catch (Throwable e) { // even an Error must not silence later events
      LOG.error("{} failed; it keeps receiving events", listener, e);
    }
  }

  /** No further {@link #call} reaches the listener. */
  public void close() {
    closed = true;
  }

  private void submit() {
    try {
      executor.execute(this::run);
    } catch (RejectedExecutionException e) {
      if (!rejected && !closed) {
        LOG.warn(
            "executor of {} rejected a task; retrying at the next event: {}",
            listener,
            e.toString());
      }
      rejected = true;
      wakeUps.set(0);
    }
  }

  private void run() {
    rejected = false;
    int answered = wakeUps.get();
    task.run();
    if (wakeUps.addAndGet(-answered) > 0) {
      submit(); // rather than a loop: other tasks may wait for this executor
    }
  }
}
