package io.paceline.catalog.internal.balancer;

/**
 * The moving mean and variance of recent samples. A sample's weight decays as newer samples arrive
 * and as its {@linkplain ServiceBaseline#age age} increases.
 *
 * <p>Only one thread at a time may add samples. Concurrent readers may see a partial update, but
 * the resulting error is small.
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
   * Returns how far this mean exceeds the mean across all instances, or 0 if the difference is not
   * statistically significant. The result is the lower bound of a confidence interval, so it falls
   * to 0 as the samples age.
   *
   * @param tolerance the largest difference in means to ignore
   * @param allowance an amount subtracted from the sum of the samples, so that a single outlier has
   *     no effect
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
