package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.EngineEvent.MessageReceived;
import io.paceline.gossip.internal.engine.EngineEvent.Sent;
import io.paceline.gossip.internal.message.Message.UserMessage;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DirectMessagesTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");
  private final EngineNet.Node b = net.start("b", "a");

  @Test
  void a_message_with_a_truncated_header_is_dropped() {
    byte[] fromBToA = HexFormat.of().parseHex("c101620161");

    for (int length = 0; length <= fromBToA.length; length++) {
      a.receive(b.address, new UserMessage(Bytes.wrap(Arrays.copyOf(fromBToA, length))));
    }

    assertThat(a.emitted)
        .filteredOn(MessageReceived.class::isInstance)
        .containsExactly(new MessageReceived("b", Bytes.EMPTY, Optional.empty()));
  }

  @Test
  void the_queue_is_bounded_and_failed_messages_free_their_room() {
    net.until(() -> a.sees("b") == MemberStatus.ALIVE, 5);
    net.crash(b);
    Command send = new Command.Send(1, "b", Bytes.wrap(new byte[DirectMessages.PAYLOAD_BYTES_MAX]));
    for (int i = 0; i < 7; i++) {
      a.command(send);
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> a.command(send))
        .withMessageContaining("8 MiB");

    net.run(1);

    assertThat(a.emitted)
        .filteredOn(Sent.class::isInstance)
        .hasSize(7)
        .containsOnly(new Sent(1, Optional.of("could not send a message to b: connection failed")));
    a.command(send);
  }
}
