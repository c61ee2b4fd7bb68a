package io.paceline.catalog.balancer.engine;

import io.paceline.catalog.balancer.Strategy;
import io.paceline.catalog.balancer.eligibility.Shares;
import io.paceline.common.hash.StableHash;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Implements a {@link Strategy}. Thread-safe; a choice allocates nothing. */
@FunctionalInterface
interface Picker {
  /** The golden ratio as a fraction of 2^64. */
  long GOLDEN = 0x9e3779b97f4a7c15L;

  /** How many instances one pick compares, so that its cost does not grow with the service. */
  int CANDIDATES_MAX = 8;

  /**
   * Returns the index of the chosen instance.
   *
   * @param shares the eligible instances, which must not be empty
   * @param turn the position of the chooser in its round robin, which must not be negative
   * @param loads the load that the caller has observed on each instance
   */
  int choose(Shares shares, AtomicLong turn, Loads loads, long nowNanos);

  static Picker roundRobin() {
    return (shares, turn, loads, now) -> ownerOf(turn.getAndIncrement(), shares);
  }

  static Picker of(Strategy strategy) {
    return switch (strategy) {
      case LEAST_LOADED -> leastLoaded();
      case ROUND_ROBIN -> roundRobin();
      case RANDOM -> randomWeighted(ThreadLocalRandom::current);
    };
  }

  static Picker randomWeighted(Supplier<? extends RandomGenerator> random) {
    return (shares, turn, loads, now) -> shares.at(random.get().nextDouble());
  }

  static Picker leastLoaded() {
    return Picker::cheapest;
  }

  /**
   * Returns the instance whose turn it is. If weights differ, turns step through the shares by the
   * golden ratio. This low-discrepancy sequence visits instances evenly and in proportion, and
   * needs only a counter [1].
   *
   * <p>[1] L. Kuipers, H. Niederreiter, "Uniform distribution of sequences", 1974.
   */
  private static int ownerOf(long turn, Shares shares) {
    return shares.isUniform()
        ? (int) (turn % shares.size())
        : shares.at(((turn * GOLDEN) >>> 11) * 0x1p-53);
  }

  /**
   * Returns the candidate with the lowest cost, breaking ties in round-robin order. The search ends
   * at the first idle instance, which usually is the one whose turn it is.
   */
  private static int cheapest(Shares shares, AtomicLong turns, Loads loads, long nowNanos) {
    long turn = turns.getAndIncrement();
    int owner = ownerOf(turn, shares);
    int best = owner;
    double bestCost = loads.cost(owner, nowNanos);
    int skipped = 0;
    int candidates = Math.min(shares.size(), CANDIDATES_MAX);
    for (int step = 0; step < candidates && bestCost > Loads.IDLE; step++) {
      // Neighbors often fail together, so half of a large service's candidates are scattered.
      boolean isInTurn = candidates == shares.size() || step < CANDIDATES_MAX / 2;
      long position = isInTurn ? turn + step : StableHash.mix(turn * CANDIDATES_MAX + step) >>> 1;
      int other = (int) (position % shares.size());
      // An instance with a small share is often idle, and must not get more calls for that reason.
      double handicap =
          shares.isUniform() ? 1 : Math.max(1, shares.share(owner) / shares.share(other));
      double cost = other == owner ? bestCost : loads.cost(other, nowNanos) * handicap;
      if (cost < bestCost) {
        best = other;
        bestCost = cost;
        skipped = isInTurn ? step : 0;
      }
    }
    if (skipped > 0 && shares.isUniform()) {
      turns.addAndGet(skipped); // otherwise the neighbor of a bad instance would get two turns
    }
    return best;
  }
}
