package io.paceline.sidecar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.testing.Promise;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReadDeadlineTest {
  @Test
  @Promise("L7")
  void connection_releases_its_slot_between_requests_but_not_during_one() {
    var channel = new EmbeddedChannel();
    Duration timeout = Duration.ofMinutes(1);
    var deadline = new ReadDeadline(channel, timeout, timeout, new Faults(HttpServer.class));
    channel.pipeline().addLast(deadline).fireChannelActive();
    assertThat(deadline.idleSinceNanos()).isPresent();

    deadline.onRequestRead();
    assertThat(deadline.idleSinceNanos()).isEmpty();

    deadline.onReplyWritten(channel.pipeline().context(deadline));
    assertThat(deadline.idleSinceNanos()).isPresent();
    deadline.evict();
    assertThat(channel.isOpen()).isFalse();
  }
}
