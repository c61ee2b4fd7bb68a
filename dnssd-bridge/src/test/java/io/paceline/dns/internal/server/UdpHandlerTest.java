package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.paceline.common.internal.concurrent.FailStop;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Type;

class UdpHandlerTest {
  private final DnsConfig config = DnsConfig.builder().build();
  private final WireExchange server = new WireExchange(config, new FakeSource().serviceCatalog());
  private final ServerLoop loop =
      new ServerLoop(
          config,
          DnsLimits.DEFAULT,
          Thread::new,
          new FailStop(),
          NettyTransport.best(),
          server.processor);
  private final EmbeddedChannel channel = new EmbeddedChannel(new UdpHandler(loop));

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
    loop.shutdown(Duration.ZERO);
  }

  @Test
  void responses_are_not_queued_while_the_socket_is_full() {
    var client = new InetSocketAddress(WireExchange.CLIENT, 4_711);
    byte[] query = WireExchange.query("consul", Type.SOA);
    for (boolean writable : new boolean[] {false, true}) {
      channel.unsafe().outboundBuffer().setUserDefinedWritability(1, writable);
      channel.writeInbound(new DatagramPacket(Unpooled.wrappedBuffer(query), client, client));
      assertThat(channel.outboundMessages()).hasSize(writable ? 1 : 0);
      assertThat(server.counters.sendsFailed.sum()).isOne();
    }
  }

  @Test
  void rejected_send_and_bug_are_counted_apart() {
    channel.pipeline().fireExceptionCaught(new NoRouteToHostException());
    assertThat(server.counters.sendsFailed.sum()).isOne();
    assertThat(server.counters.failures.sum()).isZero();

    channel.pipeline().fireExceptionCaught(new IndexOutOfBoundsException("expected by the test"));
    assertThat(server.counters.sendsFailed.sum()).isOne();
    assertThat(server.counters.failures.sum()).isOne();
    assertThat(channel.isOpen()).isTrue();
  }
}
