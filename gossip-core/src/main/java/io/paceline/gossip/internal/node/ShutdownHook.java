package io.paceline.gossip.internal.node;

/** A task that runs when the JVM exits, if it is installed at that time. Thread-safe. */
public final class ShutdownHook {
  private final Thread thread;

  public ShutdownHook(Runnable task) {
    thread = new Thread(task, "paceline-exit");
  }

  /**
   * Installs the hook.
   *
   * @throws IllegalStateException if the JVM is exiting
   */
  public void install() {
    Runtime.getRuntime().addShutdownHook(thread);
  }

  /**
   * Removes the hook if it is installed. Call this as the last step of closing, so that the JVM
   * still waits for the leave if a signal arrives in the meantime.
   */
  public void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down.
    }
  }
}
