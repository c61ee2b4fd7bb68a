package io.paceline.gossip.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EventLoopsTest {
  @ParameterizedTest
  @EnumSource
  void shutdown_during_a_task_closes_the_sockets(EventLoops.Io io) throws Exception {
    assumeTrue(io == EventLoops.Io.NIO || Epoll.isAvailable(), "epoll needs Linux");
    EventLoops loops = new EventLoops(io, "loops");
    Channel socket = loops.streamChannel().getConstructor().newInstance();
    loops.streams().register(socket).sync();

    loops.streams().execute(loops::close);
    loops.streams().terminationFuture().sync();

    assertThat(socket.isOpen()).isFalse();
  }
}
