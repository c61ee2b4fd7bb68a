package io.paceline.catalog.balancer;

import io.paceline.catalog.balancer.eligibility.Shares;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * How a {@link ServiceChooser} picks one of the eligible instances. A strategy is safe for use by
 * many threads and allocates nothing. Several choosers may share one. A call that has a {@linkplain
 * Routing#key hash key} does not use the strategy.
 */
public final class Strategy {
  /** The golden ratio as a fraction of 2^64. */
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private interface Rule {
    int choose(Shares shares, AtomicLong turn, Loads loads, long nowNanos);
  }

  private final Rule rule;

  private Strategy(Rule rule) {
    this.rule = rule;
  }

  /**
   * Returns the index of the chosen instance.
   *
   * @param shares not empty
   * @param turn the position of the chooser in its round robin; not negative
   * @param loads what the caller observed
   */
  int choose(Shares shares, AtomicLong turn, Loads loads, long nowNanos) {
    return rule.choose(shares, turn, loads, nowNanos);
  }

  /**
   * Returns a weighted round robin. In any sequence of choices, each instance stays close to its
   * share.
   */
  public static Strategy roundRobin() {
    return new Strategy((shares, turn, loads, now) -> ownerOf(turn.getAndIncrement(), shares));
  }

  /**
   * Returns a strategy that picks at random, by weight. It is best for callers that make few calls.
   */
  public static Strategy randomWeighted() {
    return randomWeighted(ThreadLocalRandom::current);
  }

  static Strategy randomWeighted(Supplier<? extends RandomGenerator> random) {
    return new Strategy((shares, turn, loads, now) -> shares.at(random.get().nextDouble()));
  }

  /**
   * Returns a round robin in which an instance loses its turn to a better one. An instance is worse
   * if it has more outstanding calls, if it has stopped responding, or if it is clearly slower or
   * has clearly more errors than the others. Without such evidence, or while all instances are
   * overloaded, this is {@link #roundRobin}. It knows only the calls that are reported; see {@link
   * Chosen#begin}.
   */
  public static Strategy leastLoaded() {
    return new Strategy((shares, turn, loads, now) -> cheapest(shares, turn, loads, now));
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
   * Returns the instance with the lowest cost, and of several the next in turn. The search ends at
   * the first idle instance, which usually is the one whose turn it is.
   */
  private static int cheapest(Shares shares, AtomicLong turns, Loads loads, long nowNanos) {
    long turn = turns.getAndIncrement();
    int owner = ownerOf(turn, shares);
    int best = owner;
    double bestCost = loads.cost(owner, nowNanos);
    int skipped = 0;
    for (int step = 0; step < shares.size() && bestCost > Loads.IDLE; step++) {
      int other = (int) ((turn + step) % shares.size());
      // An instance with a small share is often idle, and must not get more calls for that reason.
      double handicap =
          shares.isUniform() ? 1 : Math.max(1, shares.share(owner) / shares.share(other));
      double cost = other == owner ? bestCost : loads.cost(other, nowNanos) * handicap;
      if (cost < bestCost) {
        best = other;
        bestCost = cost;
        skipped = step;
      }
    }
    if (skipped > 0 && shares.isUniform()) {
      turns.addAndGet(skipped); // otherwise the neighbour of a bad instance would get two turns
    }
    return best;
  }
}
