package io.paceline.catalog.selection;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The built-in strategies that use randomness, which they take as an argument. */
final class Strategies {
  /** The golden ratio as a fraction of 2^64. */
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private static final int DRAWS_MAX = 4;

  private Strategies() {}

  /**
   * Weighted round robin. If weights differ, it steps through the shares by the golden ratio. This
   * low-discrepancy sequence visits instances evenly and in proportion, and needs only a counter
   * [1]. It starts at a random position, so that callers that start together do not all pick the
   * same instance.
   *
   * <p>[1] L. Kuipers, H. Niederreiter, "Uniform distribution of sequences", 1974.
   */
  static Strategy roundRobin(long firstTurn) {
    AtomicLong turn = new AtomicLong(firstTurn);
    return (selection, loads, key) -> {
      long next = turn.getAndIncrement();
      if (selection.isUniform()) {
        return (int) (next % selection.size());
      }
      return selection.at(((next * GOLDEN) >>> 11) * 0x1p-53);
    };
  }

  static Strategy randomWeighted(Supplier<? extends RandomGenerator> random) {
    return (selection, loads, key) -> selection.at(random.get().nextDouble());
  }

  /**
   * The power of two choices [1]: picks two instances at random and uses the one with less load
   * relative to its share. Two are enough to keep the longest queue short. If each caller picked
   * the least loaded of all, independent callers would overload the same idle instance.
   *
   * <p>[1] M. Mitzenmacher, "The power of two choices in randomized load balancing", IEEE
   * Transactions on Parallel and Distributed Systems 12(10), 2001.
   */
  static Strategy leastLoaded(Supplier<? extends RandomGenerator> random) {
    return (selection, loads, key) -> {
      RandomGenerator draws = random.get();
      int first = selection.at(draws.nextDouble());
      if (selection.size() == 1) {
        return first;
      }
      int second = another(first, selection, draws);
      double firstLoad = loads.cost(first) / selection.share(first);
      double secondLoad = loads.cost(second) / selection.share(second);
      return secondLoad < firstLoad ? second : first;
    };
  }

  /** Draws a second instance by weight. Falls back to the neighbour if the first keeps winning. */
  private static int another(int first, Selection selection, RandomGenerator draws) {
    for (int i = 0; i < DRAWS_MAX; i++) {
      int second = selection.at(draws.nextDouble());
      if (second != first) {
        return second;
      }
    }
    return (first + 1) % selection.size();
  }
}
