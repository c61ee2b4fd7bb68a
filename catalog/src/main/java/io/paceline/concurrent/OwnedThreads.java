package io.paceline.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The daemon threads of one owner. A terminated executor may still have an exiting thread; this
 * class waits until it has exited. What a thread throws is logged.
 */
public final class OwnedThreads implements ThreadFactory {
  private final ThreadFactory factory;
  private final List<Thread> threads = new ArrayList<>(); // guarded by this

  /** Plain threads, all under one name. */
  public OwnedThreads(String name) {
    this(work -> new Thread(work, name));
  }

  /** Threads whose type and name the factory chooses. */
  public OwnedThreads(ThreadFactory factory) {
    this.factory = factory;
  }

  /** A single daemon thread, not yet started. */
  public static Thread daemon(String name, Runnable work) {
    return new OwnedThreads(name).newThread(work);
  }

  @Override
  public synchronized Thread newThread(Runnable work) {
    Thread thread = factory.newThread(work);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(LoggedTask::log);
    threads.removeIf(old -> old.getState() == Thread.State.TERMINATED);
    threads.add(thread);
    return thread;
  }

  /**
   * Waits for the end of all threads but the caller's, after their executor was told to stop.
   *
   * @param timeout the total timeout
   */
  public void join(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (Thread thread : snapshot()) {
        if (thread != Thread.currentThread()) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether the caller runs on one of these threads. */
  public synchronized boolean ownsCurrentThread() {
    return threads.contains(Thread.currentThread());
  }

  private synchronized List<Thread> snapshot() {
    return List.copyOf(threads);
  }
}
