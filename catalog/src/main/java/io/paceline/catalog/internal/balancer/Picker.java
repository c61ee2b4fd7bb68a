package io.paceline.catalog.internal.balancer;

import io.paceline.catalog.balancer.Strategy;
import io.paceline.catalog.internal.eligibility.TrafficShares;
import io.paceline.common.internal.hash.StableHash;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Implements a {@link Strategy}. Thread-safe and allocation-free. */
@FunctionalInterface
interface Picker {
  /** The golden ratio as a fraction of 2^64. */
  long GOLDEN = 0x9e3779b97f4a7c15L;

  /**
   * The maximum number of instances compared per pick. This keeps picks cheap in large services.
   */
  int MAX_CANDIDATES = 8;

  /**
   * Returns the index of the chosen instance.
   *
   * @param shares the eligible instances; must not be empty
   * @param turn the chooser's round-robin counter; must not be negative
   * @param loads the load that the caller has observed on each instance
   */
  int choose(TrafficShares shares, AtomicLong turn, InstanceLoads loads, long nowNanos);

  static Picker roundRobin() {
    return (shares, turn, _, _) -> ownerOf(turn.getAndIncrement(), shares);
  }

  static Picker of(Strategy strategy) {
    return switch (strategy) {
      case LEAST_LOADED -> leastLoaded();
      case ROUND_ROBIN -> roundRobin();
      case RANDOM -> randomWeighted(ThreadLocalRandom::current);
    };
  }

  static Picker randomWeighted(Supplier<? extends RandomGenerator> random) {
    return (shares, _, _, _) -> shares.at(random.get().nextDouble());
  }

  static Picker leastLoaded() {
    return Picker::cheapest;
  }

  /**
   * Maps a round-robin counter value to an instance. With unequal weights, it uses the golden-ratio
   * low-discrepancy sequence, which spreads calls evenly in proportion to weight and needs no state
   * besides the counter [1].
   *
   * <p>[1] L. Kuipers, H. Niederreiter, "Uniform distribution of sequences", 1974.
   */
  private static int ownerOf(long turn, TrafficShares shares) {
    return shares.isUniform()
        ? (int) (turn % shares.size())
        : shares.at(((turn * GOLDEN) >>> 11) * 0x1p-53);
  }

  /**
   * Returns the candidate with the lowest cost, breaking ties in round-robin order. The search
   * stops at the first idle instance, which is usually the first one examined.
   */
  private static int cheapest(
      TrafficShares shares, AtomicLong turns, InstanceLoads loads, long nowNanos) {
    long turn = turns.getAndIncrement();
    int owner = ownerOf(turn, shares);
    int best = owner;
    double bestCost = loads.cost(owner, nowNanos);
    int skipped = 0;
    int candidates = Math.min(shares.size(), MAX_CANDIDATES);
    for (int step = 0; step < candidates && bestCost > InstanceLoads.IDLE; step++) {
      // In a large service, pick half the candidates pseudorandomly, because adjacent instances
      // often fail together.
      boolean isInTurn = candidates == shares.size() || step < MAX_CANDIDATES / 2;
      long position = isInTurn ? turn + step : StableHash.mix(turn * MAX_CANDIDATES + step) >>> 1;
      int other = (int) (position % shares.size());
      // Scale up the cost of low-weight instances. They are often idle and would otherwise receive
      // more than their share of calls.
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
      // Advance past the skipped instances, or the one after a bad instance would be picked twice.
      turns.addAndGet(skipped);
    }
    return best;
  }
}
