package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;

/** Round robin from a random starting point, as in Spring Cloud LoadBalancer. */
final class RoundRobinBalancer extends ReferenceBalancer {
  RoundRobinBalancer(int instances, RandomGenerator random) {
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
