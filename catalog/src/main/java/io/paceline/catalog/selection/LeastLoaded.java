package io.paceline.catalog.selection;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The power of two choices [1]: picks two instances at random and uses the one with less load
 * relative to its share. Two are enough to keep the longest queue short. If each caller picked the
 * least loaded of all, independent callers would overload the same idle instance.
 *
 * <p>[1] M. Mitzenmacher, "The power of two choices in randomized load balancing", IEEE
 * Transactions on Parallel and Distributed Systems 12(10), 2001.
 */
final class LeastLoaded implements Strategy {
  private static final int DRAWS_MAX = 4;

  private final Supplier<? extends RandomGenerator> random;

  LeastLoaded() {
    this(ThreadLocalRandom::current);
  }

  LeastLoaded(Supplier<? extends RandomGenerator> random) {
    this.random = random;
  }

  @Override
  public int choose(Selection selection, Loads loads, String key) {
    RandomGenerator draws = random.get();
    int first = selection.at(draws.nextDouble());
    if (selection.size() == 1) {
      return first;
    }
    int second = another(first, selection, draws);
    double firstLoad = loads.cost(first) / selection.share(first);
    double secondLoad = loads.cost(second) / selection.share(second);
    return secondLoad < firstLoad ? second : first;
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
