package io.paceline.simulator.balancing;

/**
 * What the callers saw in one run.
 *
 * @param failed the calls that did not get the answer of a healthy instance, or got a 500
 * @param p99 the 99th percentile latency in seconds. A failed call counts as taking the full
 *     timeout, because otherwise a balancer could improve its p99 by failing calls quickly
 * @param p99Max the upper end of the p99 confidence interval (three standard deviations)
 * @param sentToFaulty the attempts that went to an instance during its fault
 * @param imbalance the call count of the busiest healthy instance, divided by the mean across
 *     healthy instances
 */
record CallResults(
    int calls, int failed, double p99, double p99Max, int sentToFaulty, double imbalance) {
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
    return p99 > other.p99Max * NOISE;
  }
}
