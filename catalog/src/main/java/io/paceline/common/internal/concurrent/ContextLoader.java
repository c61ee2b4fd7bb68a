package io.paceline.common.internal.concurrent;

import org.jspecify.annotations.Nullable;

/**
 * Captures a subscriber's context class loader. Listeners run on threads that may be shared by
 * every application in a container, so they need this loader to find their own classes and
 * resources. Immutable.
 */
public final class ContextLoader {
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private ContextLoader() {}

  /** Captures the context class loader of the calling thread. */
  public static ContextLoader capture() {
    return new ContextLoader();
  }

  /** Runs a task with this context class loader, then restores the previous one. */
  @SuppressWarnings("ReferenceEquality") // a class loader has only its identity
  public void run(Runnable task) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Avoid setting the loader unnecessarily, because some common-pool threads forbid it.
    if (before == loader) {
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
