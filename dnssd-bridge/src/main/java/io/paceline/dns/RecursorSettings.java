package io.paceline.dns;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The upstream resolvers for names outside the server's zones. Without any, such queries are
 * refused. Every client of this server can use them, so restrict non-loopback access with a
 * firewall.
 *
 * @param servers the resolvers (Consul's {@code recursors})
 * @param timeout the timeout for each resolver ({@code recursor_timeout}); raising it delays
 *     failover
 * @param order the order in which they are tried ({@code recursor_strategy})
 */
public record RecursorSettings(List<InetSocketAddress> servers, Duration timeout, Order order) {
  /** The order in which recursors are tried. */
  public enum Order {
    /** In the configured order. */
    SEQUENTIAL,
    /** In random order. */
    RANDOM
  }

  /** No recursors: queries for names outside the zones are refused. */
  public static final RecursorSettings NONE =
      new RecursorSettings(List.of(), Duration.ofSeconds(2), Order.SEQUENTIAL);

  private static final int SERVERS_MAX = 8;

  public RecursorSettings {
    servers = List.copyOf(servers);
    if (servers.size() > SERVERS_MAX) {
      throw new IllegalArgumentException("recursors (" + servers.size() + ") must be at most 8");
    }
    for (InetSocketAddress server : servers) {
      if (server.isUnresolved() || server.getPort() == 0) {
        throw new IllegalArgumentException("recursor (" + server + ") must be an address and port");
      }
    }
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("recursor timeout (" + timeout + ") must be positive");
    }
  }
}
