package io.paceline.common.concurrent;

import static java.util.Objects.requireNonNull;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Keeps a listener off the thread that announces a change, if that thread belongs to Paceline. A
 * listener that blocked there would stall an engine, and one that waited for the engine would
 * deadlock. So if the executor runs a task directly on such a thread, the task moves to a shared
 * thread. The executor's {@code execute} is still called on the announcing thread, and must not
 * block. Thread-safe.
 */
public record ListenerExecutor(Executor executor) implements Executor {
  /** Paceline's threads that are inside the {@code execute} method of a listener's executor. */
  private static final Set<Thread> ANNOUNCING = ConcurrentHashMap.newKeySet();

  public ListenerExecutor {
    requireNonNull(executor, "executor");
  }

  @Override
  public void execute(Runnable task) {
    Thread caller = Thread.currentThread();
    boolean added = OwnedThreads.isOwned(caller) && ANNOUNCING.add(caller);
    try {
      executor.execute(() -> runOrMove(task));
    } finally {
      if (added) {
        ANNOUNCING.remove(caller);
      }
    }
  }

  private static void runOrMove(Runnable task) {
    if (ANNOUNCING.contains(Thread.currentThread())) {
      SharedThreads.EXECUTOR.execute(task);
    } else {
      task.run();
    }
  }
}
