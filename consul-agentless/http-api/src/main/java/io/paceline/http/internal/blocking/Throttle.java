package io.paceline.http.internal.blocking;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Limits a task to a tenth of a core, as a token bucket of running time. Requests during a run or a
 * pause lead to one more run. Thread-safe.
 */
final class Throttle {
  /** Each run is charged ten times its duration. */
  private static final int FACTOR = 10;

  /** The idle time that is saved up, so that 100 ms of work can run without a pause. */
  static final Duration BURST = Duration.ofSeconds(1);

  /** Bounds the delay after a run that only seemed long, because the process was paused. */
  static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final Runnable task;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> scheduler;

  // Guarded by this.
  private boolean busy;
  private boolean requested;
  private long paidUntilNanos;

  Throttle(Runnable task, LongSupplier nanoTime, BiConsumer<Duration, Runnable> scheduler) {
    this.task = task;
    this.nanoTime = nanoTime;
    this.scheduler = scheduler;
    this.paidUntilNanos = nanoTime.getAsLong() - BURST.toNanos();
  }

  /** Runs the task on this thread, or else after the current run and its pause. */
  void request() {
    if (begin()) {
      long began = nanoTime.getAsLong();
      try {
        task.run();
      } finally {
        end(began, nanoTime.getAsLong());
      }
    }
  }

  private synchronized boolean begin() {
    requested = busy;
    busy = true;
    return !requested;
  }

  private synchronized void end(long began, long now) {
    long saved = Math.min(began - paidUntilNanos, BURST.toNanos());
    long pause = Math.min((FACTOR - 1) * (now - began) - saved, MAX_PAUSE.toNanos());
    paidUntilNanos = now + pause;
    busy = pause > 0 || requested;
    if (busy) {
      scheduler.accept(Duration.ofNanos(Math.max(0, pause)), this::resume);
    }
  }

  private void resume() {
    synchronized (this) {
      busy = false;
      if (!requested) {
        return;
      }
    }
    request();
  }
}
