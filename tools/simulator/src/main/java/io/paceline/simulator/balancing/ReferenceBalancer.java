package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Base class for the balancers that Paceline is compared with. It retries refused requests on
 * untried instances, with no retry budget. None of the real implementations retries this
 * aggressively by default, but doing so limits the comparison to instance selection.
 */
abstract class ReferenceBalancer implements CallBalancer {
  /** The number of this caller's outstanding calls at each instance. */
  final int[] outstanding;

  private int turn;

  ReferenceBalancer(int instances, RandomGenerator random) {
    outstanding = new int[instances];
    turn = random.nextInt(instances);
  }

  /** Picks an instance that has not been tried yet. There is always at least one. */
  abstract int choose(BitSet tried, double now);

  /** Records the outcome of an attempt. */
  void observe(int instance, int status, double duration, double now) {}

  /** Returns the next instance in round-robin order. */
  final int nextInTurn() {
    turn = (turn + 1) % outstanding.length;
    return turn;
  }

  /** Resumes the round robin after the given instance. */
  final void continueAfter(int instance) {
    turn = instance;
  }

  @Override
  public final Pick begin(double now) {
    return attempt(new BitSet(0), now);
  }

  private Pick attempt(BitSet tried, double start) {
    int instance = choose(tried, start);
    outstanding[instance]++;
    return new Pick() {
      @Override
      public int instance() {
        return instance;
      }

      @Override
      public @Nullable Pick end(int status, double now) {
        outstanding[instance]--;
        observe(instance, status, now - start, now);
        if (status != SimulatedInstance.REFUSED) {
          return null;
        }
        tried.set(instance);
        return tried.cardinality() < outstanding.length ? attempt(tried, now) : null;
      }
    };
  }
}
