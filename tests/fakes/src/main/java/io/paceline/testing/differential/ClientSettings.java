package io.paceline.testing.differential;

import java.time.Duration;

/**
 * The application's client configuration. Each client library ignores the settings that it does not
 * support.
 *
 * @param poolLimit the maximum number of connections per instance
 * @param timeout the response timeout
 * @param retries whether the library's built-in retries are enabled for idempotent requests
 * @param filter whether to install a filter that rebuilds each request and adds {@link
 *     Order#FILTER_HEADER}
 * @param async whether to use the asynchronous API, if the client offers a choice
 */
public record ClientSettings(
    boolean tls,
    int poolLimit,
    Duration connectTimeout,
    Duration timeout,
    boolean retries,
    boolean filter,
    boolean async) {
  /** A pool limit high enough that no workload reaches it. */
  public static final int UNLIMITED = 1_000;

  /** A timeout long enough that it never expires, even on a heavily loaded machine. */
  static final Duration TIMEOUT = Duration.ofSeconds(90);
}
