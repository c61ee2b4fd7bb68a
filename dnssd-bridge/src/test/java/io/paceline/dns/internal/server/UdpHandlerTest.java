package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.net.NoRouteToHostException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UdpHandlerTest {
  @Test
  void rejected_send_and_bug_are_counted_apart() {
    DnsConfig config = DnsConfig.builder().build();
    var server = new WireExchange(config, new FakeSource().front());
    var loop =
        new ServerLoop(
            config, DnsLimits.DEFAULT, Thread::new, NettyTransport.best(), server.processor);
    var channel = new EmbeddedChannel(new UdpHandler(loop));
    try {
      channel.pipeline().fireExceptionCaught(new NoRouteToHostException());
      assertThat(server.counters.sendsFailed.sum()).isOne();
      assertThat(server.counters.failures.sum()).isZero();

      channel.pipeline().fireExceptionCaught(new IndexOutOfBoundsException("expected by the test"));
      assertThat(server.counters.sendsFailed.sum()).isOne();
      assertThat(server.counters.failures.sum()).isOne();
      assertThat(channel.isOpen()).isTrue();
    } finally {
      channel.close();
      loop.shutdown(Duration.ZERO);
    }
  }
}
