package io.paceline.consul.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Aborts a wait or a blocking call from another thread, because socket I/O ignores interrupts.
 * Thread-safe.
 */
public final class Cancellation {
  private final CountDownLatch cancelled = new CountDownLatch(1);
  private Runnable action = () -> {};

  /** Sets the action that aborts the next call. It runs immediately if already cancelled. */
  public void onCancel(Runnable abort) {
    boolean late;
    synchronized (this) {
      action = abort;
      late = isCancelled();
    }
    if (late) {
      abort.run();
    }
  }

  public void cancel() {
    Runnable abort;
    synchronized (this) {
      cancelled.countDown();
      abort = action;
    }
    abort.run();
  }

  public boolean isCancelled() {
    return cancelled.getCount() == 0;
  }

  /** Waits, unless it is cancelled, and returns whether to continue. An interrupt cancels it. */
  public boolean sleep(long nanos) {
    try {
      return !cancelled.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      cancel();
      return false;
    }
  }
}
