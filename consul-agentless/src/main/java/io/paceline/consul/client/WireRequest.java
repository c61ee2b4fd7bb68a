package io.paceline.consul.client;

import io.paceline.catalog.Bytes;
import io.paceline.consul.settings.ConsulToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A request in the form in which the transport sends it. It is either this process's own or a
 * forwarded one.
 *
 * @param target the escaped path and query
 * @param token the ACL token, or empty to use this process's token
 * @param deadline the timeout of the whole exchange. In {@link Pool#FORWARDED}, it applies
 *     separately to the response's headers and to each read of the body
 */
public record WireRequest(
    String method,
    String target,
    Map<String, String> headers,
    Optional<ConsulToken> token,
    Bytes body,
    Duration deadline,
    Pool pool,
    Reuse reuse) {

  /** Which connection of its pool a request may use. */
  public enum Reuse {
    /** One that carries no other request. */
    IDLE,
    /**
     * Also one that carries other such requests (HTTP pipelining). It is for reads that a server
     * answers from memory.
     */
    PIPELINED,
    /** Only a new one, which shows whether the server accepts any more. */
    NEVER
  }

  /**
   * Each kind of request has its own connections, so that no kind starves another. Together they
   * stay within Consul's default {@code http_max_conns_per_client} of 200.
   */
  public enum Pool {
    CONTROL(12),
    WATCHES(72),
    FORWARDED(116);

    private final int connections;

    Pool(int connections) {
      this.connections = connections;
    }

    /** Returns the maximum number of connections to each server. */
    public int connections() {
      return connections;
    }
  }

  public WireRequest withToken(ConsulToken other) {
    return new WireRequest(
        method, target, headers, Optional.of(other), body, deadline, pool, reuse);
  }
}
