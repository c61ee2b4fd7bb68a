package io.paceline.catalog.internal.balancer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The baseline latency and error rate of one service, as seen by one caller. Each instance is
 * judged against this, so there is no threshold to configure, and a problem shared by all instances
 * penalizes none of them. Thread-safe.
 */
final class ServiceBaseline {
  /** The size of the sample window, in calls per instance. */
  static final int WINDOW = 100;

  private static final double MEMORY_NANOS = SECONDS.toNanos(10);
  private static final double MEMORY_ROUNDS = 100;

  /**
   * An offset added to every duration, so that differences well below this value are negligible.
   */
  private static final double RESOLUTION_NANOS = MILLISECONDS.toNanos(1);

  /** The error rate across all instances. */
  final RecentMean errors = new RecentMean();

  /** The durations of successful calls, each recorded as a {@linkplain #logOf logarithm}. */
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
   * Returns the logical time used to decay samples. A sample's weight drops by a factor of e per
   * unit. One unit is 10 s or 100 calls per instance, whichever takes longer. If decay depended on
   * time alone, a low-traffic caller would forget that an instance is bad before it came up again
   * in the rotation.
   */
  double age() {
    return age;
  }

  /** Returns the mean duration of a successful call. */
  double meanNanos() {
    return meanNanos;
  }

  /** Returns the tail latency of successful calls, or infinity if no call has succeeded yet. */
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
