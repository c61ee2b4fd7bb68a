package io.paceline.gossip.serf;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The highest Lamport time that is accepted: 2^62 plus the microseconds since 1970 (rule M16).
 *
 * <p>Without a limit, one forged message could wrap a clock around. A fixed limit would leave no
 * valid Lamport time for later messages once a clock reached it. A limit relative to the local
 * Lamport clock would be different for a new member. This limit is about the same everywhere, and
 * rises faster than a cluster can advance its clocks.
 */
final class LamportLimit {
  private static final long BASE = 1L << 62;

  private long startNanos;
  private long atStart = BASE;

  /** Relates the engine's time to the wall clock. */
  void start(long nowNanos, Instant wallClock) {
    startNanos = nowNanos;
    atStart = BASE + ChronoUnit.MICROS.between(Instant.EPOCH, wallClock);
  }

  boolean admits(long nowNanos, long lTime) {
    return lTime >= 0 && lTime <= atStart + (nowNanos - startNanos) / 1_000;
  }
}
