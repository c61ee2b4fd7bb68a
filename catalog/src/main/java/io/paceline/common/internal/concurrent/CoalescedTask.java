package io.paceline.common.internal.concurrent;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers events to a single listener. The task runs on the listener's executor after each
 * wake-up, and runs never overlap. Wake-ups that arrive while it is queued or running are coalesced
 * into one more run, so a slow executor never has more than one task queued.
 *
 * <p>If the executor rejects the task or throws, it is resubmitted until it runs or is closed.
 * Thread-safe.
 */
public final class CoalescedTask {
  private static final Logger log = LoggerFactory.getLogger(CoalescedTask.class);

  /** The timeout for {@link #flush}, which keeps a blocked listener from stalling callers. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

  private final String listener;
  private final Runnable task;
  private final Executor executor;

  /** The number of pending wake-ups. The thread that raises it from 0 submits the task. */
  private final AtomicInteger wakeUps = new AtomicInteger();

  /**
   * The pending flush future, completed by the next run. All callers share it so that futures don't
   * pile up if the task blocks.
   */
  private final AtomicReference<@Nullable CompletableFuture<Void>> flushed =
      new AtomicReference<>();

  /**
   * Whether a run is submitted and has not begun. A pool that cannot start a thread may throw and
   * keep the task all the same, so only the first of two copies may run.
   */
  private final AtomicBoolean submitted = new AtomicBoolean();

  private final RepeatFilter failures = new RepeatFilter();

  private volatile boolean rejected;
  private volatile boolean closed;

  /**
   * Creates an idle task that will run with the calling thread's context class loader.
   *
   * @param listener the listener's name in log messages, such as "a membership listener"
   * @param task the delivery logic, which must invoke the listener through {@link #call}
   */
  public CoalescedTask(String listener, Runnable task, Executor executor) {
    this.listener = listener;
    ContextLoader subscriber = ContextLoader.capture();
    this.task = LoggedTask.of(() -> subscriber.run(task));
    this.executor = Objects.requireNonNull(executor, "executor");
  }

  /** Schedules another run of the task. */
  public void wake() {
    if (wakeUps.getAndIncrement() == 0) {
      submit();
    }
  }

  /**
   * Returns a future that completes once all earlier wake-ups are handled, or after 500 ms. After a
   * timeout, further flushes complete immediately until the task runs again. Dependent stages must
   * not block.
   */
  public CompletableFuture<Void> flush() {
    if (wakeUps.get() == 0) {
      return Futures.DONE;
    }
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> earlier = flushed.compareAndExchange(null, mine);
    if (earlier != null) {
      return earlier;
    }
    // Force another run, because the current one may have started before the latest change.
    wake();
    return SharedThreads.completeAfter(FLUSH_TIMEOUT, mine, null);
  }

  /** Calls the listener from within the task, unless the task is closed. Exceptions are logged. */
  public void call(Runnable callback) {
    if (closed) {
      return;
    }
    try {
      callback.run();
      // Catch Errors too, so that the listener still receives later events.
    } catch (Throwable e) {
      if (failures.isNew(e, System.nanoTime())) {
        log.error("{} failed; it stays registered", listener, e);
      }
    }
  }

  /** Closes the task, so that no further {@link #call} reaches the listener. */
  public void close() {
    closed = true;
  }

  private void submit() {
    submitted.set(true);
    handOver();
  }

  private void handOver() {
    try {
      executor.execute(this::run);
      // Some executors throw something other than RejectedExecutionException.
    } catch (RuntimeException | OutOfMemoryError e) {
      if (!closed) {
        retryLater(e);
      }
    }
  }

  private void retryLater(Throwable rejection) {
    try {
      if (!rejected) {
        rejected = true;
        log.warn("executor of {} rejected a task; retrying: {}", listener, rejection.toString());
      }
      SharedThreads.later(this::handOver);
    } catch (OutOfMemoryError _) {
      if (submitted.getAndSet(false)) {
        wakeUps.set(0); // the next wake-up submits the task
      }
    }
  }

  private void run() {
    if (!submitted.getAndSet(false)) {
      return;
    }
    rejected = false;
    int answered = wakeUps.get();
    CompletableFuture<Void> awaited = flushed.getAndSet(null);
    task.run();
    if (awaited != null) {
      awaited.complete(null);
    }
    if (wakeUps.addAndGet(-answered) > 0) {
      submit(); // resubmit instead of looping, so that other tasks can run
    }
  }
}
