package io.paceline.simulator.balancing;

import org.jspecify.annotations.Nullable;

/** The load balancer of one simulated caller. Times are in seconds. */
interface CallBalancer {
  /** One attempt of a call. */
  interface Pick {
    /** Returns the index of the instance. */
    int instance();

    /**
     * Reports an HTTP status, or one of the special statuses defined in {@link SimulatedInstance}.
     *
     * @return the next attempt, if the call was refused and is retried
     */
    @Nullable Pick end(int status, double now);
  }

  /** Begins a call. */
  Pick begin(double now);
}
