package io.paceline.testing.differential;

import java.time.Duration;

/**
 * How the application has configured its client. A host ignores the settings that it does not
 * support.
 *
 * @param poolLimit the maximum number of connections per instance
 * @param timeout the response timeout
 * @param retries whether the host's own retries are on, for idempotent requests
 * @param filter whether a filter rebuilds each request, and adds {@link Order#FILTER_HEADER}
 * @param async whether to use the asynchronous API of a client that has both
 */
public record ClientSettings(
    boolean tls,
    int poolLimit,
    Duration connectTimeout,
    Duration timeout,
    boolean retries,
    boolean filter,
    boolean async) {
  /** A pool limit that no workload reaches. */
  public static final int UNLIMITED = 1_000;

  /** A timeout that no request reaches, even on a loaded machine. */
  static final Duration PATIENCE = Duration.ofSeconds(90);
}
