package io.paceline.simulator.balancing;

import java.util.BitSet;
import java.util.random.RandomGenerator;

/**
 * Finagle's and Linkerd's peak EWMA balancer, which picks the cheaper of two random instances. An
 * instance's cost is its moving average latency multiplied by (outstanding calls + 1). The average
 * rises immediately on a latency spike and decays toward 0 while there are no responses.
 */
final class PeakEwmaBalancer extends ReferenceBalancer {
  private static final double DECAY_SECONDS = 10;

  /** The cost of an instance that has outstanding calls but has never responded. */
  private static final double PENALTY = 1e9;

  private final RandomGenerator random;
  private final double[] latency;
  private final double[] updated;

  PeakEwmaBalancer(int instances, RandomGenerator random) {
    super(instances, random);
    this.random = random;
    this.latency = new double[instances];
    this.updated = new double[instances];
  }

  @Override
  int choose(BitSet tried, double now) {
    int first = draw(tried, -1);
    if (tried.cardinality() == latency.length - 1) {
      return first;
    }
    int second = draw(tried, first);
    return cost(second, now) < cost(first, now) ? second : first;
  }

  @Override
  void observe(int instance, int status, double duration, double now) {
    update(instance, duration, now);
  }

  private int draw(BitSet tried, int except) {
    int instance = random.nextInt(latency.length);
    while (instance == except || tried.get(instance)) {
      instance = random.nextInt(latency.length);
    }
    return instance;
  }

  private double cost(int instance, double now) {
    update(instance, 0, now);
    return latency[instance] == 0 && outstanding[instance] > 0
        ? PENALTY + outstanding[instance]
        : latency[instance] * (outstanding[instance] + 1);
  }

  private void update(int instance, double sample, double now) {
    double kept = StrictMath.exp((updated[instance] - now) / DECAY_SECONDS);
    latency[instance] = Math.max(sample, latency[instance] * kept + sample * (1 - kept));
    updated[instance] = now;
  }
}
