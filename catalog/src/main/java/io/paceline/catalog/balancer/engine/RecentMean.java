package io.paceline.catalog.balancer.engine;

/**
 * The mean and the variance of recent samples. A sample loses weight with each later sample, and
 * with its {@linkplain ServiceBaseline#age age}.
 *
 * <p>One thread at a time may add samples. Other threads may read concurrently. They may see a
 * partial update, which makes the estimate only slightly inaccurate.
 */
final class RecentMean {
  /** The number of standard errors at which a difference between means is significant. */
  private static final double STANDARD_ERRORS = 2;

  private volatile double mean;
  private volatile double variance;
  private volatile double weight;
  private volatile double updatedAtAge;

  /**
   * Adds a sample (West's weighted form of Welford's algorithm).
   *
   * @param window the maximum number of samples that the mean covers
   */
  void add(double sample, double age, int window) {
    double total = Math.min(weightAt(age) + 1, window);
    double distance = sample - mean;
    double moved = mean + distance / total;
    double before = variance;
    variance = before + (distance * (sample - moved) - before) / total;
    mean = moved;
    weight = total;
    updatedAtAge = age;
  }

  void clear() {
    mean = 0;
    variance = 0;
    weight = 0;
  }

  double mean() {
    return mean;
  }

  double variance() {
    return variance;
  }

  /**
   * Returns the statistically significant excess of this mean over the mean of all instances, or 0
   * if there is none. This is the lower end of a confidence interval, so it falls to 0 as the
   * samples age.
   *
   * @param tolerance the largest difference between the means to ignore
   * @param allowance how much of the samples' sum to ignore, so that one outlier has no effect
   */
  double excessOver(RecentMean all, double age, double tolerance, double allowance) {
    double excess = mean - all.mean - tolerance;
    if (excess <= 0) {
      return 0;
    }
    double samples = weightAt(age);
    if (excess * samples <= allowance) {
      return 0;
    }
    double chance = STANDARD_ERRORS * Math.sqrt(Math.abs(all.variance) / samples);
    return Math.max(0, excess - allowance / samples - chance);
  }

  private double weightAt(double age) {
    return weight * Math.exp(Math.min(0, updatedAtAge - age));
  }
}
