package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.paceline.dns.LoopbackDns;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ListenersTest {
  private final List<Channel> udpSockets = new CopyOnWriteArrayList<>();

  @Test
  void receive_buffer_outlasts_a_stall_but_does_not_hoard_expired_queries() {
    assertThat(Listeners.UDP_RECEIVE_BUFFER_BYTES)
        .as("less drops queries on a busy host, and more keeps a starved server from catching up")
        .isBetween(768 << 10, 1_536 << 10);
  }

  @EachTransport
  void udp_sockets_request_the_receive_buffer(NettyTransport transport) throws IOException {
    for (String address : List.of("127.0.0.1", "0.0.0.0")) {
      udpSockets.clear();
      UnicastServer server =
          LoopbackDns.start(recording(transport), LoopbackDns.config(address).build());
      try (server) {
        assertThat(udpSockets).isNotEmpty().allSatisfy(ListenersTest::hasRequestedTheBuffer);
      }
    }
  }

  /** What the kernel grants depends on the machine, but repeating a request changes nothing. */
  private static void hasRequestedTheBuffer(Channel socket) {
    int granted = socket.config().getOption(ChannelOption.SO_RCVBUF);
    socket.config().setOption(ChannelOption.SO_RCVBUF, Listeners.UDP_RECEIVE_BUFFER_BYTES);
    assertThat(granted).isEqualTo(socket.config().getOption(ChannelOption.SO_RCVBUF));
  }

  private NettyTransport recording(NettyTransport transport) {
    return new NettyTransport(
        transport.loop(),
        address ->
            () -> {
              Channel socket = transport.datagram().apply(address).newChannel();
              udpSockets.add(socket);
              return socket;
            },
        transport.client(),
        transport.server(),
        transport.isEpoll());
  }
}
