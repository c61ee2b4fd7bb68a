package io.paceline.catalog.selection;

import io.paceline.catalog.eligibility.Shares;
import io.paceline.hash.StableHash;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * How a {@link ServiceChooser} picks one of the eligible instances. A strategy is safe for use by
 * many threads and allocates nothing. Use one object for each chooser, because round robin has a
 * state.
 */
public final class Strategy {
  /** The golden ratio as a fraction of 2^64. */
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private static final int DRAWS_MAX = 4;

  private interface Rule {
    int choose(Shares shares, Loads loads, String key);
  }

  private final Rule rule;

  private Strategy(Rule rule) {
    this.rule = rule;
  }

  /**
   * Returns the index of the chosen instance.
   *
   * @param shares not empty
   * @param loads what the caller observed
   * @param key the request's routing key; only {@link #rendezvousHash} uses it
   */
  int choose(Shares shares, Loads loads, String key) {
    return rule.choose(shares, loads, key);
  }

  /** Weighted round robin: in any sequence of choices, each instance stays close to its share. */
  public static Strategy roundRobin() {
    return roundRobin(ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
  }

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
    return new Strategy(
        (shares, loads, key) -> {
          long next = turn.getAndIncrement();
          if (shares.isUniform()) {
            return (int) (next % shares.size());
          }
          return shares.at(((next * GOLDEN) >>> 11) * 0x1p-53);
        });
  }

  /** Weighted random selection. Best for callers that make few calls. */
  public static Strategy randomWeighted() {
    return randomWeighted(ThreadLocalRandom::current);
  }

  static Strategy randomWeighted(Supplier<? extends RandomGenerator> random) {
    return new Strategy((shares, loads, key) -> shares.at(random.get().nextDouble()));
  }

  /**
   * The less loaded of two random instances (Mitzenmacher's power of two choices; Envoy: least
   * request). The load is the number of outstanding calls that the caller has reported; see {@link
   * Chosen#begin}. They count more the longer the instance has answered none, so a frozen instance
   * is avoided long before a timeout.
   */
  public static Strategy leastLoaded() {
    return leastLoaded(ThreadLocalRandom::current);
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
    return new Strategy(
        (shares, loads, key) -> {
          RandomGenerator draws = random.get();
          int first = shares.at(draws.nextDouble());
          if (shares.size() == 1) {
            return first;
          }
          int second = another(first, shares, draws);
          double firstLoad = loads.cost(first) / shares.share(first);
          double secondLoad = loads.cost(second) / shares.share(second);
          return secondLoad < firstLoad ? second : first;
        });
  }

  /** Every caller maps the same key to the same instance while that instance is available. */
  public static Strategy rendezvousHash() {
    return new Strategy((shares, loads, key) -> shares.rendezvous(StableHash.of(key)));
  }

  /** Draws a second instance by weight. Falls back to the neighbour if the first keeps winning. */
  private static int another(int first, Shares shares, RandomGenerator draws) {
    for (int i = 0; i < DRAWS_MAX; i++) {
      int second = shares.at(draws.nextDouble());
      if (second != first) {
        return second;
      }
    }
    return (first + 1) % shares.size();
  }
}
