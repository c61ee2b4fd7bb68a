package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.EngineEvent.MessagesReceived;
import io.paceline.gossip.internal.message.Message.UserMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a recipient delivers a message, and when it drops one. */
final class MessageArrivalTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");

  @Test
  void messages_of_a_joining_member_are_delivered_in_order_as_soon_as_it_is_listed() {
    arrive("b", "1", 0);
    arrive("b", "2", 0);
    assertThat(delivered()).isEmpty();

    join("b");

    assertThat(delivered()).containsExactly("1", "2");
  }

  @Test
  void a_handoff_after_a_leave_is_not_held_but_a_message_after_a_restart_is() {
    EngineNet.Node b = join("b");
    b.command(new Command.Leave());
    net.until(() -> a.sees("b") == MemberStatus.LEFT, 30);

    b.command(new Command.Send(1, "a", Bytes.utf8("handoff")));
    net.run(1);
    net.crash(b);
    arrive("b", "restarted", 0);
    assertThat(delivered()).containsExactly("handoff");

    join("b");
    assertThat(delivered()).containsExactly("handoff", "restarted");
  }

  @Test
  void a_sender_that_stays_unlisted_is_delayed_once_and_never_refused() {
    arrive("b", "1", 0);
    net.run(HeldMessages.MAX_DELAY.toSeconds());
    assertThat(delivered()).containsExactly("1");

    arrive("b", "2", 0);

    assertThat(delivered()).containsExactly("1", "2");
  }

  @Test
  void a_sender_beyond_the_limit_is_not_held() {
    for (int i = 0; i <= HeldMessages.MAX_SENDERS; i++) {
      arrive("sender" + i, "" + i, 0);
    }

    assertThat(delivered()).containsExactly("" + HeldMessages.MAX_SENDERS);
  }

  @Test
  void a_message_beyond_the_memory_limit_is_delivered_at_once_after_those_before_it() {
    String padding = " ".repeat(HeldMessages.MAX_BYTES / 8 - 1);
    for (int i = 1; i <= 8; i++) {
      assertThat(delivered()).isEmpty();
      arrive("b", i + padding, 0);
    }
    arrive("c", "held", 0);

    assertThat(delivered()).map(String::strip).containsExactly("12345678".split(""));
  }

  @Test
  void a_batch_that_was_overtaken_or_repeated_is_dropped() {
    join("b");

    for (int sequence : List.of(1, 3, 2, 3, 4)) {
      arrive("b", "" + sequence, sequence);
    }

    assertThat(delivered()).containsExactly("1", "3", "4");
  }

  @Test
  void a_restarted_sender_may_count_from_a_lower_number_or_not_at_all() {
    join("b");

    arrive("b", "1", 1L << 50);
    arrive("b", "2", 1L << 40);
    arrive("b", "3", 0);
    arrive("b", "4", 0);

    assertThat(delivered()).containsExactly("1", "2", "3", "4");
  }

  private EngineNet.Node join(String name) {
    EngineNet.Node node = net.start(name, "a");
    net.until(() -> a.sees(name) == MemberStatus.ALIVE, 1);
    return node;
  }

  private void arrive(String sender, String text, long sequence) {
    String rest = (char) sender.length() + sender + "\1a" + text;
    ByteBuffer body = ByteBuffer.allocate(1 + rest.length());
    body.put((byte) 0xC1).put(rest.getBytes(StandardCharsets.US_ASCII));
    a.receive(a.address, new UserMessage(Bytes.wrap(body.array()), false, sequence, false));
  }

  private List<String> delivered() {
    return a.emitted.stream()
        .filter(MessagesReceived.class::isInstance)
        .flatMap(event -> ((MessagesReceived) event).payloads().stream())
        .map(Bytes::utf8)
        .toList();
  }
}
