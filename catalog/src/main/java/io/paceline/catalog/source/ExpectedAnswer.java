package io.paceline.catalog.source;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An answer that may never arrive, such as the first response of a Consul server. It is pending
 * only for the length of one wait, so that an outage does not delay every query. Thread-safe.
 */
public final class ExpectedAnswer {
  /** How long a caller waits for a first answer. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final long deadlineNanos = System.nanoTime() + MAX_WAIT.toNanos();
  private final AtomicBoolean settled = new AtomicBoolean();

  /**
   * Records that the answer has arrived, or that it is no longer expected.
   *
   * @return whether this is the first call
   */
  public boolean settle() {
    return !settled.getAndSet(true);
  }

  /** Returns whether a caller should still wait for the answer. */
  public boolean isPending() {
    return !settled.get() && System.nanoTime() - deadlineNanos < 0;
  }
}
