package io.paceline.faults.testbed;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Retries a step until it succeeds, as an operator would. */
final class Retry {
  /**
   * How long to keep retrying. The limit is generous because no guarantee depends on it, and a JVM
   * once took 2 minutes to start at a load average of 50.
   */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private Retry() {}

  /** Retries a step until it completes without throwing. */
  static void untilDone(String goal, Machine.Step step) throws IOException {
    until(
        goal,
        () -> {
          step.run();
          return true;
        });
  }

  /**
   * Retries a step until it returns true.
   *
   * @throws IOException on timeout, with {@code goal} in the message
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
