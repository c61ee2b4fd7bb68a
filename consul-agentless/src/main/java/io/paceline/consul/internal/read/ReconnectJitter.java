package io.paceline.consul.internal.read;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Spreads reconnects over 5 s when many watches fail at once, as after a server restart. */
final class ReconnectJitter {
  private static final int MANY = 10;
  private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long MAX_JITTER_NANOS = Duration.ofSeconds(5).toNanos();

  private final RandomGenerator random;
  private long windowStart;
  private int broken;

  ReconnectJitter(RandomGenerator random) {
    this.random = random;
  }

  /** Records a failed watch and returns the extra delay before it reconnects. */
  long onBroken(long nowNanos) {
    if (broken == 0 || nowNanos - windowStart > WINDOW_NANOS) {
      windowStart = nowNanos;
      broken = 0;
    }
    return ++broken > MANY ? random.nextLong(MAX_JITTER_NANOS) : 0;
  }
}
