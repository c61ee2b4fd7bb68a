package io.paceline.faults.testbed;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Retries a step until it succeeds, as an operator would. */
final class Retry {
  /**
   * The retry timeout. No guarantee depends on it, so it is generous. A JVM once took 2 minutes to
   * start at a load average of 50.
   */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private Retry() {}

  /** Retries a step until it throws no exception. */
  static void untilDone(String goal, Machine.Step step) throws IOException {
    until(
        goal,
        () -> {
          step.run();
          return true;
        });
  }

  /**
   * @throws IOException if the step does not return true in time. The message names the goal
   */
  static void until(String goal, Machine.Io<Boolean> step) throws IOException {
    long startNanos = System.nanoTime();
    IOException last = null;
    while (System.nanoTime() - startNanos < LIMIT.toNanos()) {
      try {
        if (step.call()) {
          return;
        }
      } catch (IOException e) {
        last = e;
      }
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
    throw new IOException("waited in vain until " + goal + (last == null ? "" : ": " + last));
  }
}
