package io.paceline.testing;

import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Provides the seeds of tests with random input, so that a failure can be replayed. */
public final class RandomSeed {
  /** Keeps seeds short, and lets a test count up from a seed without overflow. */
  private static final long BOUND = 1_000_000_000_000L;

  private RandomSeed() {}

  /** Returns the seed that {@code -Dpaceline.seed} sets. */
  public static Optional<Long> replayed() {
    return Optional.ofNullable(System.getProperty("paceline.seed")).map(Long::valueOf);
  }

  /** Prints and returns the replayed seed, or else a new one. */
  public static long next() {
    long seed = replayed().orElseGet(() -> ThreadLocalRandom.current().nextLong(BOUND));
    System.out.println("-Dpaceline.seed=" + seed);
    return seed;
  }
}
