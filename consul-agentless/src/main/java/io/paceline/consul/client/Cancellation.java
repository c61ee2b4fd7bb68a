package io.paceline.consul.client;

/**
 * Aborts a blocking call from another thread, because socket I/O ignores interrupts. Thread-safe.
 */
public final class Cancellation {
  private boolean cancelled;
  private Runnable action = () -> {};

  /** Sets the action that aborts the next call. It runs immediately if already cancelled. */
  public void onCancel(Runnable abort) {
    boolean late;
    synchronized (this) {
      action = abort;
      late = cancelled;
    }
    if (late) {
      abort.run();
    }
  }

  public void cancel() {
    Runnable abort;
    synchronized (this) {
      cancelled = true;
      abort = action;
    }
    abort.run();
  }

  public synchronized boolean isCancelled() {
    return cancelled;
  }
}
