package io.paceline.consul;

/**
 * Aborts a blocking call from another thread, because socket I/O ignores interrupts. Thread-safe.
 */
final class Cancellation {
  private boolean cancelled;
  private Runnable action = () -> {};

  /** Sets the action that aborts the next call. It runs immediately if already cancelled. */
  void onCancel(Runnable abort) {
    boolean late;
    synchronized (this) {
      action = abort;
      late = cancelled;
    }
    if (late) {
      abort.run();
    }
  }

  void cancel() {
    Runnable abort;
    synchronized (this) {
      cancelled = true;
      abort = action;
    }
    abort.run();
  }

  synchronized boolean isCancelled() {
    return cancelled;
  }
}
