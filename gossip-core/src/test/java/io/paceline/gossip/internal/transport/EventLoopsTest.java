package io.paceline.gossip.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.CompletableFuture;

final class EventLoopsTest {
  @EachIo
  void shutdown_during_a_task_closes_the_sockets(EventLoops.Io io) throws Exception {
    EventLoops loops = new EventLoops(io, "loops");
    Channel socket = loops.newStreamChannel();
    loops.streams().register(socket).sync();

    loops.streams().execute(loops::close);
    loops.streams().terminationFuture().sync();

    await().atMost(RunningDriver.TIMEOUT).until(() -> !socket.isOpen());
  }

  @EachIo
  void a_stream_that_was_accepted_before_the_shutdown_is_registered_and_closed(EventLoops.Io io)
      throws Exception {
    EventLoops loops = new EventLoops(io, "loops");
    CompletableFuture<Void> busy = new CompletableFuture<>();
    loops.streams().execute(busy::join);
    Channel accepted = loops.newStreamChannel();
    ChannelFuture registration = loops.streams().register(accepted);

    Thread closer = new Thread(loops::close);
    closer.start();
    await()
        .atMost(RunningDriver.TIMEOUT)
        .until(() -> closer.getState() == Thread.State.TIMED_WAITING);
    busy.complete(null);
    closer.join();

    assertThat(registration.cause()).isNull();
    assertThat(accepted.isOpen()).isFalse();
  }
}
