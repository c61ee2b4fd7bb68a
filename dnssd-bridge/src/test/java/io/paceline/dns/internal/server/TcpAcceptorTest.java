package io.paceline.dns.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.dns.internal.query.DnsCounters;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TcpAcceptorTest {
  @Test
  void failed_accept_pauses_the_socket_for_a_second() {
    var socket =
        new EmbeddedChannel(
            new TcpAcceptor(List.of(), DnsLimits.DEFAULT, new DnsCounters(), new HeapBudget()));
    socket.freezeTime();

    socket.pipeline().fireExceptionCaught(new IOException("Too many open files"));
    assertThat(socket.config().isAutoRead()).isFalse();

    socket.advanceTimeBy(1, TimeUnit.SECONDS);
    socket.runScheduledPendingTasks();
    assertThat(socket.config().isAutoRead()).isTrue();
  }
}
