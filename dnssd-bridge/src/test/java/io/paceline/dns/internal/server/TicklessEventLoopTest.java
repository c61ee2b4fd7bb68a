package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TicklessEventLoopTest {
  @EachTransport
  void has_a_deadline_only_while_a_task_is_scheduled(NettyTransport transport) throws Exception {
    var loop = (TicklessEventLoop) transport.loop().apply(Thread::new);
    try {
      assertThat(loop.submit(() -> loop.deadlineNanos()).get()).isEqualTo(-1);
      assertThat(loop.schedule(() -> "ran", 20, TimeUnit.MILLISECONDS).get(1, TimeUnit.MINUTES))
          .isEqualTo("ran");
    } finally {
      loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void shutdown_during_a_task_closes_the_sockets() throws InterruptedException {
    NettyTransport transport = NettyTransport.best();
    var loop = (TicklessEventLoop) transport.loop().apply(Thread::new);
    Channel socket = transport.server().newChannel();
    loop.register(socket).sync();

    loop.execute(() -> loop.shutdownGracefully(0, 5, TimeUnit.SECONDS));
    loop.terminationFuture().sync();

    assertThat(socket.isOpen()).isFalse();
  }
}
