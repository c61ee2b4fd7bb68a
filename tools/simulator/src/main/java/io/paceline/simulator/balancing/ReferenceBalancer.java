package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The base class for the balancers that Paceline is compared with. It retries refused requests on
 * untried instances without a retry budget. None of the originals goes that far by default, but it
 * means that only instance selection is compared.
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
