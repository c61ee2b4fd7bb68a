package io.paceline.simulator.balancing;

import java.util.random.RandomGenerator;

/**
 * What is wrong with an instance, and when. The catalog never reflects the fault, so each balancer
 * has only its own calls to learn from.
 *
 * @param severity a value whose meaning depends on the kind of fault
 * @param from the start, in seconds
 * @param until the end, in seconds; may be infinite
 */
record InstanceFault(Kind kind, double severity, double from, double until) {
  static final InstanceFault NONE = new InstanceFault(Kind.NONE, 0, 0, 0);

  enum Kind {
    NONE,
    /** The process has died: in-flight requests fail and new connections are refused. */
    LOST,
    /** The process is hung or its host is unreachable, so requests get no response. */
    HUNG,
    /** Each call takes {@code severity} times as long. */
    SLOW,
    /**
     * The first call takes {@code severity} times as long, and the slowdown shrinks with each later
     * call.
     */
    COLD,
    /** A fraction of the requests, given by {@code severity}, fail with status 500. */
    FAILING,
    /** Each call is rejected immediately, with {@code severity} as the status code. */
    REJECTING
  }

  /** Returns a random fault that begins in the first half of a run of the given length. */
  static InstanceFault random(RandomGenerator random, double seconds) {
    Kind kind = Kind.values()[random.nextInt(1, Kind.values().length)];
    double severity =
        switch (kind) {
          case NONE, LOST, HUNG -> 0;
          case SLOW, COLD -> Situation.logUniform(random, 2, 100);
          case FAILING -> Situation.logUniform(random, 0.05, 0.9);
          case REJECTING -> new int[] {404, 429, 503}[random.nextInt(3)];
        };
    double from = random.nextInt(4) == 0 ? 0 : random.nextDouble() * seconds / 2;
    double length =
        random.nextBoolean() ? Double.POSITIVE_INFINITY : random.nextDouble() * seconds / 2;
    return new InstanceFault(kind, severity, from, from + length);
  }

  boolean isActive(double time) {
    return from <= time && time < until;
  }
}
