package io.paceline.consul.client;

import io.paceline.catalog.Bytes;
import io.paceline.consul.settings.ConsulToken;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * An encoded request, ready for the transport. It is either made by this process or forwarded for a
 * client.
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
    /** Uses a connection that has no other request in flight. */
    IDLE,
    /**
     * May share a connection with other pipelined requests. Intended for reads that a server
     * answers from memory.
     */
    PIPELINED,
    /** Always opens a new connection, to test whether the server still accepts connections. */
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
}
