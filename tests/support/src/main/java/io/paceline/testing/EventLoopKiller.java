package io.paceline.testing;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Ends a Netty event loop as a full heap does: a task throws, and so does Netty's attempt to log
 * that. A second such task aborts the loop's shutdown, so that its channels stay open.
 */
public final class EventLoopKiller {
  private static final int MAX_THREAD_LOCALS = 1 << 16;

  private static final class Unloggable extends OutOfMemoryError {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new Unloggable();
    }
  }

  private EventLoopKiller() {}

  /** Kills the loop of the newest thread whose name has this prefix, and waits for its end. */
  public static void kill(String threadName)
      throws ReflectiveOperationException, InterruptedException {
    Thread thread =
        Thread.getAllStackTraces().keySet().stream()
            .filter(running -> running.getName().startsWith(threadName))
            .max(Comparator.comparingLong(Thread::threadId))
            .orElseThrow();
    Executor loop = loopOf(thread);
    CompletableFuture<Void> queued = new CompletableFuture<>();
    loop.execute(queued::join);
    for (int i = 0; i < 2; i++) {
      loop.execute(
          () -> {
            throw new Unloggable();
          });
    }
    queued.complete(null);
    thread.join();
  }

  /** Netty keeps a thread's loop in one of that thread's fast thread-locals. */
  private static Executor loopOf(Thread thread) throws ReflectiveOperationException {
    Object locals = thread.getClass().getMethod("threadLocalMap").invoke(thread);
    Method variable = locals.getClass().getMethod("indexedVariable", int.class);
    for (int i = 0; i < MAX_THREAD_LOCALS; i++) {
      if (variable.invoke(locals, i) instanceof Executor loop) {
        return loop;
      }
    }
    throw new IllegalArgumentException(thread.getName() + " does not run an event loop");
  }
}
