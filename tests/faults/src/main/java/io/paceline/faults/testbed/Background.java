package io.paceline.faults.testbed;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A group of threads, each of which runs a step in a loop until the group is stopped. The threads
 * are never interrupted, so a fault always runs to completion. If a step throws, all threads stop.
 */
public final class Background {
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /** Starts a thread that runs the step repeatedly, pausing before each run. */
  public void repeat(String name, Duration pause, Machine.Step step) {
    Thread thread = new Thread(() -> loop(name, pause, step), name);
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void loop(String name, Duration pause, Machine.Step step) {
    try {
      while (sleep(pause)) {
        step.run();
      }
    } catch (IOException | RuntimeException | AssertionError e) {
      failure.compareAndSet(null, new IOException(name + " failed: " + e, e));
      stopped.countDown();
    }
  }

  /** Sleeps for the given time. Returns false immediately once the threads are told to stop. */
  public boolean sleep(Duration time) {
    try {
      return !stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  boolean isCancelled() {
    return stopped.getCount() == 0;
  }

  /** Signals the threads to stop after their current step, without waiting for them. */
  public void cancel() {
    stopped.countDown();
  }

  /**
   * Stops the threads and waits for each to finish its current step.
   *
   * @throws IOException if a step has failed
   */
  public void stop() throws IOException, InterruptedException {
    cancel();
    for (Thread thread : threads) {
      thread.join();
    }
    IOException first = failure.get();
    if (first != null) {
      throw first;
    }
  }
}
