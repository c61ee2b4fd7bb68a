package io.paceline.common.internal.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A factory that tracks a component's daemon threads and logs their uncaught exceptions. Tracking
 * allows the threads to be joined, since they may still be exiting after their executor has
 * terminated.
 */
public final class OwnedThreads implements ThreadFactory {
  private static final Set<Thread> ALL =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final ThreadFactory factory;
  private final List<Thread> threads = new ArrayList<>(); // guarded by this

  /** Creates a factory that gives every thread the same name. */
  public OwnedThreads(String name) {
    this(work -> new Thread(work, name));
  }

  /** Creates a factory that delegates thread creation and naming to the given factory. */
  public OwnedThreads(ThreadFactory factory) {
    this.factory = factory;
  }

  /** Creates a single daemon thread, not yet started. */
  public static Thread daemon(String name, Runnable work) {
    return new OwnedThreads(name).newThread(work);
  }

  /** Starts a server. */
  @FunctionalInterface
  public interface Starter<T> {
    T start() throws IOException;
  }

  /**
   * Runs startup code on a temporary thread, waits for it, and rethrows any exception. Netty leaves
   * thread-locals on whichever thread creates a channel, so using the caller's thread would leak
   * the application's class loader.
   */
  public static <T> T startAside(Starter<T> starter) throws IOException {
    CompletableFuture<T> started = new CompletableFuture<>();
    Runnable start =
        () -> {
          try {
            started.complete(starter.start());
          } catch (IOException | RuntimeException | Error e) {
            started.completeExceptionally(e);
          }
        };
    OwnedThreads thread = new OwnedThreads("paceline-start");
    thread.newThread(start).start();
    try {
      return started.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    } finally {
      thread.join(Duration.ofSeconds(1));
    }
  }

  @Override
  public synchronized Thread newThread(Runnable work) {
    Thread thread = factory.newThread(work);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(LoggedTask::log);
    threads.removeIf(old -> old.getState() == Thread.State.TERMINATED);
    threads.add(thread);
    ALL.add(thread);
    return thread;
  }

  /**
   * Waits for all threads except the caller to exit. Shut down their executor first.
   *
   * @param timeout the total timeout
   */
  public void join(Duration timeout) {
    join(snapshot(), timeout);
  }

  /**
   * Like {@link #join(Duration)}, but waits for all of Paceline's threads. Returns the names of
   * those that are still running.
   */
  static List<String> joinAll(Duration timeout) {
    List<Thread> all = List.of(ALL.toArray(new Thread[0]));
    join(all, timeout);
    return all.stream()
        .filter(thread -> thread.isAlive() && thread != Thread.currentThread())
        .map(Thread::getName)
        .toList();
  }

  private static void join(List<Thread> threads, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (Thread thread : threads) {
        if (thread != Thread.currentThread()) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether this is one of Paceline's threads. */
  static boolean isOwned(Thread thread) {
    return ALL.contains(thread);
  }

  /** Returns whether the current thread was created by this factory. */
  public synchronized boolean ownsCurrentThread() {
    return threads.contains(Thread.currentThread());
  }

  private synchronized List<Thread> snapshot() {
    return List.copyOf(threads);
  }
}
