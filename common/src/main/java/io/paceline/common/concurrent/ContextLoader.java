package io.paceline.common.concurrent;

import org.jspecify.annotations.Nullable;

/**
 * The context class loader of a subscriber. The subscriber's listener runs on a thread that all
 * applications of a container may share, but must find the subscriber's classes and resources.
 * Immutable.
 */
public final class ContextLoader {
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private ContextLoader() {}

  /** Captures the context class loader of the calling thread. */
  public static ContextLoader capture() {
    return new ContextLoader();
  }

  /** Runs a task with this context class loader, then restores the previous one. */
  public void run(Runnable task) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    if (before == loader) { // some common pool threads don't allow setting the loader
      task.run();
      return;
    }
    thread.setContextClassLoader(loader);
    try {
      task.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
