package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests behavior when a firewall blocks UDP or TCP between the local member and a peer. */
class BlockedProtocolDetectorTest {
  private static final int MINUTE = 60_000;
  private static final Bytes BODY = Bytes.utf8("body");

  private final TestEngine a = new TestEngine().knows("b");

  private List<Message> streamed() {
    return a.out.opened.stream().map(RecordingOutbox.Opened::first).toList();
  }

  @Test
  void without_udp_a_user_message_goes_by_stream() {
    a.passAcking(MINUTE, false, true);
    a.out.clear();
    a.swim.sendUser(B, BODY);
    assertThat(a.out.packets).isEmpty();
    assertThat(streamed()).containsExactly(new UserMessage(BODY));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void without_udp_a_push_pull_replaces_gossip_about_members() {
    a.passAcking(MINUTE, false, true);
    a.out.clear();
    a.receive(B, alive(1, "c"));
    a.pass(1_000);
    assertThat(a.out.messagesTo(B, Alive.class)).isEmpty();
    assertThat(streamed()).anyMatch(first -> first instanceof PushPull state && !state.join());
  }

  @Test
  void without_udp_a_suspect_receives_only_its_own_state() {
    a.passAcking(MINUTE, false, true);
    a.receive(B, alive(1, "c"));
    a.pass(1_500);
    a.out.clear();
    a.receive(B, new Suspect(1, "b", "c"));
    a.pass(1_500);
    assertThat(streamed())
        .filteredOn(PushPull.class::isInstance)
        .isNotEmpty()
        .allSatisfy(
            state ->
                assertThat(((PushPull) state).nodes())
                    .containsExactly(a.member("b").pushPullNode()));
  }

  @Test
  void a_protocol_that_works_again_is_used_again() {
    a.passAcking(MINUTE, false, true);
    a.passAcking(MINUTE);
    a.out.clear();
    a.swim.sendUser(B, BODY);
    assertThat(a.out.messagesTo(B, UserMessage.class)).containsExactly(new UserMessage(BODY));
  }

  @ParameterizedTest
  // The address changes either during the first firewall check or long after it.
  @ValueSource(ints = {2_000, MINUTE})
  void acks_to_a_lost_local_address_are_not_taken_for_a_firewall(int millisUntilMove) {
    a.passAcking(millisUntilMove, false, true);
    a.swim.moveTo(a.nowNanos, TestEngine.address("z"));
    a.pass(1_500);
    a.out.clear();
    a.swim.sendUser(B, BODY);
    assertThat(a.out.messagesTo(B, UserMessage.class)).containsExactly(new UserMessage(BODY));
  }

  @Test
  void a_firewall_is_found_again_from_a_new_local_address() {
    a.passAcking(MINUTE, false, true);
    a.swim.moveTo(a.nowNanos, TestEngine.address("z"));
    a.passAcking(5_000, false, true);
    a.out.clear();
    a.swim.sendUser(B, BODY);
    assertThat(streamed()).containsExactly(new UserMessage(BODY));
  }

  @Test
  void blocked_tcp_is_reported_until_it_works_again() {
    a.passAcking(2 * MINUTE, true, false);
    assertThat(a.swim.blockedPeers(Transport.TCP)).containsExactly("b");
    a.passAcking(MINUTE);
    assertThat(a.swim.blockedPeers(Transport.TCP)).isEmpty();
  }

  @Test
  void a_lack_of_sockets_is_not_taken_for_a_firewall() {
    startCheck();
    a.passAcking(1, true, false);
    for (int second = 0, failed = 1; second < 30; second++) {
      for (; failed < a.out.opened.size(); failed++) {
        a.swim.onStreamClosed(a.nowNanos, a.out.opened.get(failed).stream(), CloseReason.NO_SOCKET);
      }
      a.passAcking(1_000, true, false);
      assertThat(a.swim.blockedPeers(Transport.TCP)).isEmpty();
    }
  }

  @Test
  void an_unreachable_peer_is_not_reported_as_a_blocked_transport() {
    a.passAcking(3_000, false, false);
    a.swim.sendUser(B, BODY);
    assertThat(a.swim.blockedPeers(Transport.TCP)).isEmpty();
    assertThat(a.out.messagesTo(B, UserMessage.class)).hasSize(1);
  }

  @Test
  @Promise("M13")
  void a_tcp_ping_from_a_peer_starts_no_check() {
    a.swim.onStream(0, new StreamId(false, 1), new Ping(7, "a", "b", B));
    assertThat(a.out.opened).isEmpty();
    assertThat(a.out.packets).isEmpty();
  }

  /** Lets a push/pull fail, and returns the TCP ping of the check that follows. */
  private RecordingOutbox.Opened startCheck() {
    a.pushPull(B, false);
    a.swim.onStreamClosed(0, a.out.opened.get(0).stream(), CloseReason.REFUSED);
    return a.out.opened.get(1);
  }

  @Test
  void a_peer_that_starts_during_a_check_is_not_taken_for_a_firewall() {
    RecordingOutbox.Opened check = startCheck();
    a.pass(2_000);
    a.swim.onStream(
        a.nowNanos, check.stream(), new Ack(((Ping) check.first()).seqNo(), Bytes.EMPTY));
    a.passAcking(1_500);
    a.swim.sendUser(B, BODY);
    assertThat(a.out.messagesTo(B, UserMessage.class)).hasSize(1);
  }

  @Test
  void a_peer_that_stops_during_a_check_is_not_taken_for_a_firewall() {
    startCheck();
    a.ackLastPingTo("b");
    for (int millis = 0; millis < 10_000; millis += 100) {
      a.pass(100);
      assertThat(a.swim.blockedPeers(Transport.TCP)).isEmpty();
    }
  }
}
