package io.paceline.simulator;

/**
 * A node's local clock, with an arbitrary origin and a small drift. Like {@code System.nanoTime},
 * it never jumps.
 *
 * @param startNanos the initial reading; values near {@link Long#MAX_VALUE} wrap around
 * @param driftPpm the drift from virtual time in parts per million; negative is slower
 */
record VirtualClock(long startNanos, int driftPpm) {
  private static final long MILLION = 1_000_000;
  private static final long WRAP_WITHIN_NANOS = 100_000_000_000L;

  /**
   * Returns a clock with a random origin and drift. One in four clocks starts close enough to the
   * maximum value to overflow early in the run.
   */
  static VirtualClock drawn(SeededRandom random, int maxDriftPpm) {
    long start = random.nextLong();
    if (random.nextInt(4) == 0) {
      start = Long.MAX_VALUE - random.nextLong(WRAP_WITHIN_NANOS);
    }
    return new VirtualClock(start, random.nextInt(-maxDriftPpm, maxDriftPpm + 1));
  }

  /** Converts a virtual time to this clock's reading. */
  long local(long virtualNanos) {
    return startNanos + elapsed(virtualNanos);
  }

  /** Returns the earliest virtual time at which this clock reads at least {@code localNanos}. */
  long virtual(long localNanos) {
    long elapsed = localNanos - startNanos;
    if (driftPpm == 0) {
      return elapsed;
    }
    // Scale the quotient and remainder separately, because elapsed * MILLION would overflow after a
    // few virtual hours.
    long rate = MILLION + driftPpm;
    long virtualNanos = elapsed / rate * MILLION + elapsed % rate * MILLION / rate;
    while (elapsed(virtualNanos) < elapsed) {
      virtualNanos++;
    }
    while (elapsed(virtualNanos - 1) >= elapsed) {
      virtualNanos--;
    }
    return virtualNanos;
  }

  private long elapsed(long virtualNanos) {
    long drift = virtualNanos / MILLION * driftPpm + virtualNanos % MILLION * driftPpm / MILLION;
    return virtualNanos + drift;
  }
}
