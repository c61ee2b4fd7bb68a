package io.paceline.common.internal.concurrent;

import java.io.Closeable;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a component that cannot go on, and keeps the reason. The usual cause is an event loop that
 * has ended: Netty gives up a loop if even logging an error fails, as it does while the heap is
 * full. Nothing is rebuilt, because the loop's state is unknown. Thread-safe.
 */
public final class FailStop {
  /*
   * The thread that ends also stops the component. So this needs neither a watchdog nor a new
   * thread. The heap is probably still full at that moment, so nothing is allocated outside of
   * whenHeapAllows(), which is why the tasks are created in advance.
   */
  private static final Logger log = LoggerFactory.getLogger(FailStop.class);

  private static final int HEADROOM_BYTES = 256 << 10;

  /** The JVM clears all soft references before it throws an {@link OutOfMemoryError}. */
  private static volatile Reference<Object> canary = new SoftReference<>(new Object());

  @SuppressWarnings("UnnecessaryLambda") // a full heap has no room to create it later
  private static final Runnable RENEW_CANARY = () -> canary = new SoftReference<>(new Object());

  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
  private final Runnable stop = this::callListeners;

  // guarded by this
  private @Nullable String reason;
  private boolean disarmed;

  /**
   * Adds a listener that receives the reason. Listeners run in the order in which they were added,
   * and may block. They must be idempotent, because they run again if they run out of memory.
   */
  public void onFailure(Consumer<String> listener) {
    listeners.add(listener);
  }

  /** Makes each of the two components stop if the other one fails. */
  public void link(FailStop other) {
    onFailure(other::fail);
    other.onFailure(this::fail);
  }

  /** Wraps a thread's work, so that the component fails if that thread ends. */
  public Runnable guard(Runnable work) {
    return guard(work, List.of());
  }

  /**
   * Like {@link #guard(Runnable)}, for an event loop. Netty cannot close the channels of a loop
   * that has ended, so the thread finally closes the sockets that are then in the collection.
   */
  public Runnable guard(Runnable work, Collection<Closeable> sockets) {
    return () -> {
      Runnable closeSockets = () -> sockets.forEach(FailStop::close);
      Runnable onEnd =
          failure(
              "the thread "
                  + Thread.currentThread().getName()
                  + " has ended unexpectedly, perhaps because the JVM ran out of memory");
      try {
        work.run();
      } finally {
        whenHeapAllows(closeSockets);
        onEnd.run();
      }
    };
  }

  /** Returns a task that logs the cause and calls {@link #fail}, even if the heap is full. */
  public Runnable failure(String cause) {
    Runnable logAndFail =
        () -> {
          if (isArmed()) {
            log.error("{}; stopping", cause);
            fail(cause);
          }
        };
    return () -> whenHeapAllows(logAndFail);
  }

  private static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      log.debug("could not close a socket", e);
    }
  }

  /**
   * Stops the component on the calling thread, unless it has already failed or is being closed.
   * Must not be called on an event loop.
   */
  public void fail(String cause) {
    synchronized (this) {
      if (!isArmed()) {
        return;
      }
      reason = cause;
    }
    whenHeapAllows(stop);
  }

  private synchronized boolean isArmed() {
    return !disarmed && reason == null;
  }

  private void callListeners() {
    String cause = reason().orElseThrow();
    for (Consumer<String> listener : listeners) {
      try {
        listener.accept(cause);
      } catch (RuntimeException | LinkageError e) {
        LoggedTask.log(Thread.currentThread(), e);
      }
    }
  }

  /** Declares that the component is being closed, so that its threads are expected to end. */
  public synchronized void disarm() {
    disarmed = true;
  }

  /** Returns why the component has failed, or empty if it has not. */
  public synchronized Optional<String> reason() {
    return Optional.ofNullable(reason);
  }

  /** Blocks while the heap is full. Otherwise, it returns at once and allocates nothing. */
  static void awaitHeap() {
    if (canary.get() == null) {
      whenHeapAllows(RENEW_CANARY);
    }
  }

  /** Runs a task once the heap has some room, and again if the task runs out of memory. */
  @SuppressWarnings("ReachabilityFenceUsage") // it only keeps the JIT from removing the allocation
  static void whenHeapAllows(Runnable task) {
    while (true) {
      try {
        Reference.reachabilityFence(new byte[HEADROOM_BYTES]);
        task.run();
        return;
      } catch (OutOfMemoryError _) {
        pause();
      }
    }
  }

  private static void pause() {
    try {
      Thread.sleep(SharedThreads.RETRY_MILLIS);
    } catch (InterruptedException _) {
      // The thread is one of ours, and ends after this task if it was asked to.
    }
  }
}
