package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.EngineEvent.MessagesReceived;
import io.paceline.gossip.internal.engine.EngineEvent.Sent;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.UserMessage;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectMessagesTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");
  private final EngineNet.Node b = net.start("b", "a");

  @Test
  void a_message_with_a_truncated_header_is_dropped() {
    net.until(() -> a.sees("b") == MemberStatus.ALIVE, 5);
    byte[] fromBToA = HexFormat.of().parseHex("c101620161");

    for (int length = 0; length <= fromBToA.length; length++) {
      a.receive(b.address, new UserMessage(Bytes.wrap(Arrays.copyOf(fromBToA, length))));
    }

    assertThat(a.emitted)
        .filteredOn(MessagesReceived.class::isInstance)
        .containsExactly(new MessagesReceived("b", List.of(Bytes.EMPTY), Optional.empty()));
  }

  @Test
  void the_queue_is_bounded_and_failed_messages_free_their_room() {
    net.until(() -> a.sees("b") == MemberStatus.ALIVE, 5);
    net.crash(b);
    Command send = new Command.Send(1, "b", Bytes.wrap(new byte[DirectMessages.MAX_PAYLOAD_BYTES]));
    for (int i = 0; i < 7; i++) {
      a.command(send);
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> a.command(send))
        .withMessageContaining("7169 KiB are waiting for b");

    net.run(1);

    assertThat(a.emitted)
        .filteredOn(Sent.class::isInstance)
        .hasSize(7)
        .containsOnly(
            new Sent(List.of(1L), Optional.of("could not send a message to b: connection failed")));
    a.command(send);
  }

  @Test
  void recipients_with_full_queues_leave_room_for_the_others() {
    List<String> hung = List.of("c", "d", "e");
    hung.forEach(name -> net.start(name, "a"));
    net.until(() -> hung.stream().allMatch(name -> a.sees(name) == MemberStatus.ALIVE), 5);
    hung.forEach(this::fillQueue);

    send(1, DirectMessages.MAX_PAYLOAD_BYTES / 2);

    assertThat(answerNext(1)).hasSize(1);
    assertThat(results()).containsExactly(new Sent(List.of(0L), Optional.empty()));
  }

  @Test
  void the_queue_is_bounded_for_all_recipients_together() {
    List<String> hung = IntStream.range(0, 8).mapToObj(i -> "hung" + i).toList();
    hung.forEach(name -> net.start(name, "a"));
    net.until(() -> hung.stream().allMatch(name -> a.sees(name) == MemberStatus.ALIVE), 5);

    assertThat(hung.stream().mapToInt(this::fillQueue).sum()).isBetween(15 << 20, 16 << 20);
  }

  @Test
  void queued_messages_share_a_stream_up_to_the_limits_of_a_batch() {
    send(1 + DirectMessages.MAX_BATCH_MESSAGES + 1, 0);
    send(3, DirectMessages.MAX_BATCH_BYTES / 2);

    for (int size : List.of(1, DirectMessages.MAX_BATCH_MESSAGES, 3, 1)) {
      assertThat(answerNext(size)).hasSize(size);
    }
  }

  @Test
  void only_the_accepted_part_of_a_batch_succeeds() {
    send(4, 1);
    answerNext(1);
    answerNext(2);

    assertThat(results())
        .map(sent -> sent.tokens() + " " + sent.error().isEmpty())
        .containsExactly("[0] true", "[1, 2] true", "[3] false");
  }

  @ParameterizedTest
  @ValueSource(ints = {-2, 2})
  void an_impossible_confirmation_is_a_failure(int accepted) {
    send(1, 1);
    answerNext(accepted);

    assertThat(results().get(0).error().orElseThrow()).contains("malformed");
  }

  @Test
  void a_malformed_batch_is_dropped_as_a_whole() {
    net.until(() -> a.sees("b") == MemberStatus.ALIVE, 5);
    String tooMany = "00000000".repeat(DirectMessages.MAX_BATCH_MESSAGES);
    for (String rest : List.of("00", "00000002ff", "ffffffff", tooMany, "")) {
      byte[] batch = HexFormat.of().parseHex("c2016201610000000178" + rest);
      a.receive(b.address, new UserMessage(Bytes.wrap(batch)));
    }

    assertThat(a.emitted)
        .filteredOn(MessagesReceived.class::isInstance)
        .containsExactly(new MessagesReceived("b", List.of(Bytes.utf8("x")), Optional.empty()));
  }

  @Test
  void the_connection_to_a_member_is_kept_until_it_is_suspected() {
    send(1, 1);
    answerNext(1);
    net.run(20);
    assertThat(a.closedIdleConnections).isEmpty();

    net.crash(b);
    net.until(() -> !a.closedIdleConnections.isEmpty(), 5);
    assertThat(a.closedIdleConnections).containsExactly(b.address);
  }

  @Test
  void a_restart_that_changes_no_membership_still_ends_the_connection() {
    send(1, 1);
    answerNext(1);
    net.run(5);
    a.emitted.clear();

    net.crash(b);
    net.start("b", "a");
    net.run(1);

    assertThat(a.emitted).noneMatch(EngineEvent.Membership.class::isInstance);
    assertThat(a.closedIdleConnections).containsExactly(b.address);
  }

  @Test
  void a_message_to_a_later_incarnation_takes_a_new_connection() {
    send(1, 1);
    answerNext(1);
    b.receive(a.address, new Message.Suspect(b.engine.localMember().incarnation(), "b", "a"));
    net.run(1);
    assertThat(a.closedIdleConnections).isEmpty();

    send(1, 1);
    assertThat(a.closedIdleConnections).containsExactly(b.address);
  }

  @Test
  void the_reply_to_a_restarted_sender_takes_a_new_connection() {
    send(1, 1);
    answerNext(1);
    Bytes fromB = Bytes.wrap(HexFormat.of().parseHex("c101620161"));
    for (long number : List.of(7L, 9L)) {
      a.receive(b.address, new UserMessage(fromB, true, number, false));
    }
    assertThat(a.closedIdleConnections).isEmpty();

    a.receive(b.address, new UserMessage(fromB, true, 1L << 50, false));
    assertThat(a.closedIdleConnections).containsExactly(b.address);
  }

  @Test
  void a_postponed_message_leaves_when_its_recipient_appears() {
    // Its search does not begin before it is given its seeds, so its catalog stays unknown.
    EngineNet.Node early = net.start("early");
    early.command(new Command.ExpectCluster(true, PreviousRun.NONE));
    early.command(new Command.Send(1, "late", Bytes.utf8("x")));
    net.run(1);
    assertThat(early.emitted).noneMatch(Sent.class::isInstance);

    EngineNet.Node late = net.start("late", "early");
    net.until(() -> late.emitted.stream().anyMatch(MessagesReceived.class::isInstance), 5);

    assertThat(FreshnessCause.isFirstLoad(early.engine.catalog().sourceFreshness())).isTrue();
  }

  /** Sends once the recipient is known to be near, so that the first message does not linger. */
  private void send(int count, int bytes) {
    net.until(() -> a.engine.measuredRoundTripNanos().containsKey("b"), 5);
    for (int token = 0; token < count; token++) {
      a.command(new Command.Send(token, "b", Bytes.wrap(new byte[bytes])));
    }
  }

  /** Sends to a member until a message is rejected, and returns the number of bytes accepted. */
  private int fillQueue(String member) {
    Bytes payload = Bytes.wrap(new byte[64 << 10]);
    for (int bytes = 0; bytes <= 16 << 20; bytes += payload.size()) {
      try {
        a.command(new Command.Send(-1, member, payload));
      } catch (IllegalStateException full) {
        return bytes;
      }
    }
    throw new AssertionError("the queue has no limit");
  }

  /** Answers the only stream that is in flight, and returns its payloads. */
  private List<Bytes> answerNext(int accepted) {
    net.run(1);
    b.emitted.removeIf(event -> !(event instanceof MessagesReceived));
    assertThat(b.emitted).hasSize(1);
    MessagesReceived received = (MessagesReceived) b.emitted.remove(0);
    b.command(new Command.AnswerMessage(received.stream().orElseThrow(), accepted));
    return received.payloads();
  }

  private List<Sent> results() {
    net.run(1);
    return a.emitted.stream().filter(Sent.class::isInstance).map(Sent.class::cast).toList();
  }
}
