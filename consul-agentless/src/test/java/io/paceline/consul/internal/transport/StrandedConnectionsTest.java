package io.paceline.consul.internal.transport;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

final class StrandedConnectionsTest {
  private static final String HELD = "127.0.0.1";
  // No host has these addresses, because they are reserved for documentation.
  private static final String LOST = "203.0.113.1";
  private static final String SERVER = "203.0.113.10";
  private static final String OTHER_SERVER = "203.0.113.11";

  private final StrandedConnections connections = new StrandedConnections();

  /** Returns a channel that only claims these addresses, and has no socket. */
  private EmbeddedChannel connect(String from, String to) {
    EmbeddedChannel channel =
        new EmbeddedChannel() {
          @Override
          public SocketAddress localAddress() {
            return new InetSocketAddress(InetAddress.ofLiteral(from), 40_000);
          }

          @Override
          public SocketAddress remoteAddress() {
            return new InetSocketAddress(InetAddress.ofLiteral(to), 8500);
          }
        };
    connections.onConnected(channel);
    return channel;
  }

  @Test
  void connections_from_a_lost_address_fail_once_their_server_is_reached_from_another_one() {
    EmbeddedChannel first = connect(LOST, SERVER);
    EmbeddedChannel second = connect(LOST, SERVER);
    connect(HELD, OTHER_SERVER);
    assertThatCode(first::checkException).doesNotThrowAnyException();

    EmbeddedChannel fresh = connect(HELD, SERVER);

    assertThatThrownBy(first::checkException).hasMessageContaining("lost its address " + LOST);
    assertThatThrownBy(second::checkException).hasMessageContaining("lost its address " + LOST);
    assertThatCode(fresh::checkException).doesNotThrowAnyException();
  }

  @Test
  void connection_from_an_address_that_the_host_still_has_survives_a_second_route() {
    EmbeddedChannel first = connect(HELD, SERVER);

    connect("203.0.113.2", SERVER);

    assertThatCode(first::checkException).doesNotThrowAnyException();
  }
}
