package io.paceline.simulator.report;

import java.util.Arrays;
import java.util.stream.DoubleStream;

/**
 * An immutable collection of measurements. A statistic is NaN if there are too few values to
 * compute it.
 */
public final class Samples {
  private final double[] sorted;

  private Samples(double[] sorted) {
    this.sorted = sorted;
  }

  /** Collects the values of a stream. */
  public static Samples of(DoubleStream values) {
    return new Samples(values.sorted().toArray());
  }

  /** Returns the given quantile (0 to 1), using the nearest-rank method. */
  public double quantile(double share) {
    int rank = Math.max(1, (int) Math.ceil(share * sorted.length));
    return sorted.length == 0 ? Double.NaN : sorted[rank - 1];
  }

  /** Returns the median, using the lower middle value if the count is even. */
  public double median() {
    return quantile(0.5);
  }

  /** The arithmetic mean. */
  public double mean() {
    return Arrays.stream(sorted).average().orElse(Double.NaN);
  }

  /** The sample standard deviation. */
  public double deviation() {
    double mean = mean();
    double squares = Arrays.stream(sorted).map(value -> (value - mean) * (value - mean)).sum();
    return sorted.length < 2 ? Double.NaN : Math.sqrt(squares / (sorted.length - 1));
  }
}
