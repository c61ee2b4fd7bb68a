package io.paceline.gossip.internal.serf;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * An upper bound on accepted Lamport times, equal to 2^62 plus the number of microseconds since
 * 1970 (rule M16).
 *
 * <p>Without a limit, a single forged message could make a clock wrap around. With a fixed limit, a
 * clock that reached it would have no valid times left for later messages. With a limit relative to
 * the local Lamport clock, new members would disagree with existing ones. A limit based on
 * wall-clock time is about the same on every member and rises faster than a cluster can advance its
 * clocks.
 */
final class LamportLimit {
  private static final long BASE = 1L << 62;

  private long startNanos;
  private long atStart = BASE;

  /** Records the wall-clock time that corresponds to the engine time {@code nowNanos}. */
  void start(long nowNanos, Instant wallClock) {
    startNanos = nowNanos;
    atStart = BASE + ChronoUnit.MICROS.between(Instant.EPOCH, wallClock);
  }

  boolean admits(long nowNanos, long lTime) {
    return lTime >= 0 && lTime <= atStart + (nowNanos - startNanos) / 1_000;
  }
}
