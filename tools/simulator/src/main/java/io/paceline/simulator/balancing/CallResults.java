package io.paceline.simulator.balancing;

/**
 * The client-side results of one run.
 *
 * @param failed the number of calls that returned a 500 or didn't get the response a healthy
 *     instance would give
 * @param p99 the 99th percentile latency in seconds. A failed call counts as taking the full
 *     timeout, because otherwise a balancer could improve its p99 by failing calls quickly
 * @param maxP99 the upper bound of the p99 confidence interval (three standard deviations)
 * @param sentToFaulty the number of attempts sent to an instance while it was faulty
 * @param imbalance the busiest healthy instance's call count divided by the mean across healthy
 *     instances
 */
record CallResults(
    int calls, int failed, double p99, double maxP99, int sentToFaulty, double imbalance) {
  /** Differences of up to 10% are treated as noise. */
  private static final double NOISE = 1.1;

  double failedShare() {
    return failed / (double) calls;
  }

  /** Compares failure counts, allowing an extra three standard deviations for Poisson noise. */
  boolean failsMoreThan(CallResults other) {
    return failed > other.failed * NOISE + 3 * Math.sqrt(other.failed + 1.0);
  }

  boolean isSlowerThan(CallResults other) {
    return p99 > other.maxP99 * NOISE;
  }
}
