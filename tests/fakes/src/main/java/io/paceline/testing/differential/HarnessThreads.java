package io.paceline.testing.differential;

import java.lang.management.ManagementFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Thread pools owned by the test harness. Their threads are excluded from the measured thread
 * counts.
 */
public final class HarnessThreads {
  /** The name given to server threads. */
  public static final String SERVER_NAME = "backend";

  private static final AtomicInteger started = new AtomicInteger();

  public static final ExecutorService SERVERS = pool(SERVER_NAME);

  /**
   * The pool that runs the callers. It also replaces a client's cached thread pool, whose size
   * would depend on timing.
   */
  public static final ExecutorService CLIENTS = pool("caller");

  private HarnessThreads() {}

  /** Returns the number of non-harness threads that this JVM has started so far. */
  static long othersStarted() {
    return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - started.get();
  }

  private static ExecutorService pool(String name) {
    return Executors.newCachedThreadPool(
        task -> {
          started.incrementAndGet();
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          return thread;
        });
  }
}
