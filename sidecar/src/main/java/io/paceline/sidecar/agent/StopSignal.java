package io.paceline.sidecar.agent;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Records that this process has received a signal to stop. Thread-safe. */
public final class StopSignal {
  private static final CountDownLatch received = new CountDownLatch(1);

  private StopSignal() {}

  /** Reports the signal. The process must exit soon, because script checks have no more results. */
  public static void onReceived() {
    received.countDown();
  }

  /** Returns whether the signal has arrived, or arrives within the given time. */
  static boolean arrivesWithin(Duration time) throws InterruptedException {
    return received.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }
}
