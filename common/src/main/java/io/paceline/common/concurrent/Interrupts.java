package io.paceline.common.concurrent;

/**
 * Keeps an earlier interrupt from cutting a close short. An interrupt is a usual way to tell a
 * thread to stop, so it is often still set when the thread closes its resources.
 */
public final class Interrupts {
  private Interrupts() {}

  /**
   * Runs a task without the caller's interrupt status, and then restores it. An interrupt that
   * arrives meanwhile reaches the task.
   */
  public static void setAside(Runnable task) {
    boolean interrupted = Thread.interrupted();
    try {
      task.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
