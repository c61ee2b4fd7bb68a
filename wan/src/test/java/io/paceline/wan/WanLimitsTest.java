package io.paceline.wan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a gateway handles unauthorized, idle and slow clients. */
final class WanLimitsTest extends WanFixture {
  private static final byte[] PLAIN_POOL_FRAME = {'P', 0, 10, 8, 99, 0, 0, 0, 0, 0, 0, 0, 1};

  @Test
  @Promise({"W3", "L6"})
  void rejects_a_member_without_the_key_and_limits_idle_connections() throws Exception {
    GossipNode gateway = start(member("west", "w").cluster(""), candidate().build());
    List<Socket> sockets = new ArrayList<>();
    try {
      int port = wan(gateway).address().orElseThrow().getPort();
      sockets.add(new Socket(ANY_PORT.getAddress(), port));
      sockets.get(0).getOutputStream().write(PLAIN_POOL_FRAME);
      await(() -> hasFault(gateway, "WAN connection rejected"));

      for (int i = 0; i < 300; i++) {
        sockets.add(new Socket(ANY_PORT.getAddress(), port));
      }
      await(() -> hasFault(gateway, "too many WAN connections"));
      assertThat(sockets.get(1).getInputStream().read()).isEqualTo(-1);

      // The newest connection is never evicted, so only its timeout can close it.
      Socket newest = sockets.get(sockets.size() - 1);
      newest.setSoTimeout(60_000);
      assertThat(newest.getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /**
   * If any loopback address were accepted, clients could bypass TLS through a proxy on the
   * gateway's host.
   */
  @Test
  @Interop
  @Promise("W3")
  void a_pool_without_a_key_rejects_a_loopback_address_that_no_member_has() throws Exception {
    InetSocketAddress bind =
        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0);
    GossipNode gateway = start(GossipConfig.lan("w").bind(bind), candidate().bind(bind).build());

    try (Socket proxy = new Socket()) {
      proxy.bind(ANY_PORT);
      proxy.connect(wan(gateway).address().orElseThrow());
      proxy.getOutputStream().write(PLAIN_POOL_FRAME);
      await(() -> hasFault(gateway, "WAN connection rejected"));
    }
  }

  @Test
  @Extended
  @Promise({"L6", "L8"})
  void closes_a_link_whose_peer_does_not_read() throws Exception {
    GossipNode gateway = start(member("west", "w"), candidate().build());
    await(() -> status(gateway).isGateway());
    // This is the encoded Hello message from gateway "e" in datacenter "east".
    String hello = "570016" + "01a16501c3919201a465617374000000010190c20090";
    byte[] heartbeats = HexFormat.of().parseHex("57000c03c2d37fffffffffffffff00".repeat(10_000));

    try (Socket peer =
        new Socket(ANY_PORT.getAddress(), wan(gateway).address().orElseThrow().getPort())) {
      peer.getOutputStream().write(HexFormat.of().parseHex(hello));
      assertThatThrownBy(
              () -> {
                // Send heartbeats to overflow the gateway's write buffer. It holds back updates
                // when the buffer is full, but it acks every heartbeat.
                while (true) {
                  peer.getOutputStream().write(heartbeats);
                }
              })
          .isInstanceOf(IOException.class);
      await(() -> hasFault(gateway, "WAN link too slow"));
      await(() -> status(gateway).links().isEmpty());
    }
  }

  private static boolean hasFault(GossipNode node, String kind) {
    return node.metrics().join().stream().anyMatch(metric -> metric.tags().containsValue(kind));
  }
}
