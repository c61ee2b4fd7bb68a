package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;

/**
 * Picks the instance with the fewest outstanding requests, breaking ties by round robin (HAProxy:
 * {@code leastconn}; nginx: {@code least_conn}).
 */
final class LeastRequestsBalancer extends ReferenceBalancer {
  LeastRequestsBalancer(int instances, RandomGenerator random) {
    super(instances, random);
  }

  @Override
  int choose(BitSet tried, double now) {
    int best = -1;
    for (int i = 0; i < outstanding.length && (best < 0 || outstanding[best] > 0); i++) {
      int instance = nextInTurn();
      if (!tried.get(instance) && (best < 0 || outstanding[instance] < outstanding[best])) {
        best = instance;
      }
    }
    continueAfter(best);
    return best;
  }
}
