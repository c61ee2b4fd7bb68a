package io.paceline.consul.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits that end early when their owner is closed. Thread-safe. */
public final class Pause {
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Waits and returns whether to continue. An interrupt closes this. */
  public boolean forNanos(long nanos) {
    try {
      return nanos <= 0 ? !isClosed() : !closed.await(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      close();
      return false;
    }
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  public void close() {
    closed.countDown();
  }
}
