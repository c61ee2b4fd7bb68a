package io.paceline.simulator.balancing;

import org.jspecify.annotations.Nullable;

/** The load balancer of one simulated caller. Times are in seconds. */
interface CallBalancer {
  /** A single attempt to send a request to an instance. */
  interface Pick {
    /** Returns the index of the chosen instance. */
    int instance();

    /**
     * Completes the attempt with an HTTP status or one of the special statuses defined in {@link
     * SimulatedInstance}.
     *
     * @return the next attempt if the request was refused and will be retried, or null otherwise
     */
    @Nullable Pick end(int status, double now);
  }

  /** Starts a request and returns its first attempt. */
  Pick begin(double now);
}
