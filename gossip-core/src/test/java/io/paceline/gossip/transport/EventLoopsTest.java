package io.paceline.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;

final class EventLoopsTest {
  @EachIo
  void shutdown_during_a_task_closes_the_sockets(EventLoops.Io io) throws Exception {
    EventLoops loops = new EventLoops(io, "loops");
    Channel socket = loops.streamChannel().getConstructor().newInstance();
    loops.streams().register(socket).sync();

    loops.streams().execute(loops::close);
    loops.streams().terminationFuture().sync();

    assertThat(socket.isOpen()).isFalse();
  }
}
