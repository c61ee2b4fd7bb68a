package io.paceline.catalog.balancer.engine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The baseline latency and error rate of one service, as seen by one caller. Each instance is
 * judged against this, so there is no threshold to configure, and a problem shared by all instances
 * penalizes none of them. Thread-safe.
 */
final class ServiceBaseline {
  /** The number of calls that are remembered for each instance. */
  static final int WINDOW = 100;

  private static final double MEMORY_NANOS = SECONDS.toNanos(10);
  private static final double MEMORY_ROUNDS = 100;

  /** An offset that is added to each duration, so that much smaller differences do not count. */
  private static final double RESOLUTION_NANOS = MILLISECONDS.toNanos(1);

  /** The errors per call. */
  final RecentMean errors = new RecentMean();

  /** The {@linkplain #logOf logarithm} of the successful calls' durations. */
  final RecentMean durations = new RecentMean();

  // Written under the lock.
  private final OverloadDetector overload = new OverloadDetector();
  private volatile double age;
  private volatile double meanNanos = RESOLUTION_NANOS;
  private volatile double longNanos = Double.POSITIVE_INFINITY;

  // Guarded by this.
  private long agedAtNanos;
  private double longestRun;

  private volatile int instances = 1;

  ServiceBaseline(long nowNanos) {
    agedAtNanos = nowNanos;
  }

  /**
   * Returns the logarithm of a duration. Durations are averaged as logarithms, so that a few very
   * long calls do not dominate.
   */
  static double logOf(long nanos) {
    return Math.log(Math.max(0, nanos) + RESOLUTION_NANOS);
  }

  void instances(int count) {
    instances = Math.max(1, count);
  }

  /**
   * Returns the clock that drives the decay of observations: their weight falls to 1/e with each
   * unit. A unit lasts 10 s, or 100 calls for each instance if those take longer. With purely
   * time-based decay, a caller that makes few calls would forget a bad instance before its next
   * turn.
   */
  double age() {
    return age;
  }

  /** Returns the mean duration of a successful call. */
  double meanNanos() {
    return meanNanos;
  }

  /**
   * Returns a duration that few successful calls exceed, or infinity if no call has succeeded yet.
   */
  double longNanos() {
    return longNanos;
  }

  /** Returns whether the service has no spare capacity. */
  boolean isOverloaded() {
    return overload.isOverloaded();
  }

  /** Returns the longest failure streak that an instance has recently recovered from. */
  synchronized long longestHarmlessRun() {
    return Math.round(longestRun);
  }

  synchronized void addHarmlessRun(long failures) {
    longestRun = Math.max(longestRun, (double) Math.min(failures, WINDOW));
  }

  synchronized void addOutcome(double error, long nowNanos) {
    double elapsed = Math.max(0, nowNanos - agedAtNanos);
    agedAtNanos = nowNanos;
    double step = Math.min(elapsed / MEMORY_NANOS, 1 / (MEMORY_ROUNDS * instances));
    age = age + step;
    longestRun *= 1 - step;
    errors.add(error, age, WINDOW * instances);
  }

  synchronized void addNoResponse(long durationNanos) {
    overload.onNoResponse(durationNanos);
  }

  synchronized void addSuccess(long durationNanos) {
    durations.add(logOf(durationNanos), age, WINDOW * instances);
    // The mean and the 98th percentile of a log-normal distribution.
    double variance = Math.abs(durations.variance());
    meanNanos = Math.exp(durations.mean() + variance / 2);
    longNanos = Math.exp(durations.mean() + 2 * Math.sqrt(variance));
    overload.onSuccess(durationNanos, meanNanos, age);
  }
}
