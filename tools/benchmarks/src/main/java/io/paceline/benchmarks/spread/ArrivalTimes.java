package io.paceline.benchmarks.spread;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** Records when each member first saw an event. Members report from their own threads. */
final class ArrivalTimes {
  private static final Duration BOUND = Duration.ofMinutes(3);

  private final AtomicLongArray nanos;
  private final CountDownLatch missing;
  private volatile long begin = System.nanoTime();

  ArrivalTimes(int members) {
    this.nanos = new AtomicLongArray(members);
    this.missing = new CountDownLatch(members);
  }

  int members() {
    return nanos.length();
  }

  /** Starts the clock. Call this when the event occurs. */
  void begin() {
    begin = System.nanoTime();
  }

  void seenBy(int member) {
    if (nanos.compareAndSet(member, 0, System.nanoTime())) {
      missing.countDown();
    }
  }

  void await() throws InterruptedException {
    if (!missing.await(BOUND.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException("not seen by " + missing.getCount() + " members");
    }
  }

  /**
   * Formats the propagation times in milliseconds as {@code KIND MEDIAN MAXIMUM}.
   *
   * @param origin the originating member, which is excluded, or -1 to include all members
   */
  String line(String kind, int origin) {
    long[] took = new long[nanos.length() - (origin < 0 ? 0 : 1)];
    int at = 0;
    for (int i = 0; i < nanos.length(); i++) {
      if (i != origin) {
        took[at++] = nanos.get(i) - begin;
      }
    }
    Arrays.sort(took);
    double median = took[took.length / 2] / 1e6;
    return String.format(Locale.ROOT, "%s %.1f %.1f", kind, median, took[took.length - 1] / 1e6);
  }
}
