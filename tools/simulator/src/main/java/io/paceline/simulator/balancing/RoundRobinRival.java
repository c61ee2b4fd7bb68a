package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;

/** Each instance in turn, from a random start, as in Spring Cloud LoadBalancer. */
final class RoundRobinRival extends RivalBalancer {
  RoundRobinRival(int instances, RandomGenerator random) {
    super(instances, random);
  }

  @Override
  int choose(BitSet tried, double now) {
    int instance = nextInTurn();
    while (tried.get(instance)) {
      instance = nextInTurn();
    }
    return instance;
  }
}
