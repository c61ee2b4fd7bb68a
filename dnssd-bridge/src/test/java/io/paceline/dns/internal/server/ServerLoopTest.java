package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.paceline.common.internal.concurrent.FailStop;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.internal.query.WireExchange;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ServerLoopTest {
  @Test
  void a_socket_that_is_queued_at_the_shutdown_is_registered_and_closed() throws Exception {
    DnsConfig config = DnsConfig.builder().build();
    var server = new WireExchange(config, new FakeSource().serviceCatalog());
    NettyTransport transport = NettyTransport.best();
    FailStop failStop = new FailStop();
    failStop.disarm();
    var loop =
        new ServerLoop(
            config, DnsLimits.DEFAULT, Thread::new, failStop, transport, server.processor);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    loop.executor().execute(busy::join);
    Channel socket = loop.track(transport.client().newChannel());
    ChannelFuture registration = loop.executor().register(socket);

    loop.shutdown(Duration.ofSeconds(5));
    busy.complete(null);
    loop.executor().terminationFuture().sync();

    assertThat(registration.cause()).isNull();
    assertThat(socket.closeFuture().isDone()).isTrue();
    assertThat(socket.isOpen()).isFalse();
    // Shutting down twice is harmless.
    loop.shutdown(Duration.ZERO);
  }
}
