package io.paceline.consul.client;

import io.paceline.catalog.Bytes;
import io.paceline.consul.config.ConsulToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A request as the transport sends it: one of this process, or a forwarded one.
 *
 * @param target path and query, escaped
 * @param token absent for this process's own token
 * @param deadline for the whole exchange; in {@link Pool#FORWARDED} for the response's headers and
 *     for each read of its body
 */
public record WireRequest(
    String method,
    String target,
    Map<String, String> headers,
    Optional<ConsulToken> token,
    Bytes body,
    Duration deadline,
    Pool pool) {
  /**
   * Each kind of request has its own connections, so that no kind starves another. Together they
   * stay within Consul's default {@code http_max_conns_per_client} of 200.
   */
  public enum Pool {
    CONTROL(8),
    WATCHES(76),
    FORWARDED(116);

    private final int connections;

    Pool(int connections) {
      this.connections = connections;
    }

    /** The limit for each server. */
    public int connections() {
      return connections;
    }
  }

  public WireRequest withToken(ConsulToken other) {
    return new WireRequest(method, target, headers, Optional.of(other), body, deadline, pool);
  }
}
