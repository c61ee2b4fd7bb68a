package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the rivals share. Each retries a refused call at the instances that it has not tried, with
 * no budget. That is more than any of them does by default, so that only the choices are compared.
 */
abstract class RivalBalancer implements CallBalancer {
  /** The number of this caller's outstanding calls at each instance. */
  final int[] outstanding;

  private int turn;

  RivalBalancer(int instances, RandomGenerator random) {
    outstanding = new int[instances];
    turn = random.nextInt(instances);
  }

  /** Returns an instance that is not in the set. At least one is not. */
  abstract int choose(BitSet tried, double now);

  /** Learns from the end of an attempt. */
  void observe(int instance, int status, double duration, double now) {}

  /** Returns the instance whose turn it is, and passes the turn on. */
  final int nextInTurn() {
    turn = (turn + 1) % outstanding.length;
    return turn;
  }

  /** Gives the next turn to the instance after this one. */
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
