package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.D;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on how much work and memory a non-member can make a node spend. */
class NonMemberLimitsTest {
  private static final PeerAddress NON_MEMBER = address("s");
  private static final PeerAddress VICTIM = address("v");

  private final TestEngine a = new TestEngine();

  private List<List<Message>> packetsTo(PeerAddress to) {
    return a.out.packets.stream()
        .filter(packet -> packet.to().equals(to))
        .map(RecordingOutbox.Packet::parts)
        .toList();
  }

  private void queueBroadcast() {
    // This queues a broadcast that could be piggybacked on later packets.
    a.receive(B, alive(5, "b"));
  }

  // ---- acks ----

  @Test
  @Promise("L3")
  void a_non_member_gets_a_bare_ack_without_payload_or_broadcasts() {
    a.knows("b");
    queueBroadcast();
    a.receive(NON_MEMBER, new Ping(7, "a", "s", null));
    assertThat(packetsTo(NON_MEMBER)).containsExactly(List.of(new Ack(7, Bytes.EMPTY)));
  }

  @Test
  @Promise("L3")
  void packets_cannot_be_reflected_to_a_third_party() {
    a.receive(NON_MEMBER, new Ping(7, "a", "s", VICTIM));
    assertThat(packetsTo(VICTIM)).isEmpty();
    assertThat(packetsTo(NON_MEMBER))
        .containsExactly(List.of(new Ack(7, Bytes.EMPTY, NON_MEMBER, 0)));
  }

  @Test
  void a_ping_with_a_forged_source_uses_up_no_transmissions() {
    a.knows("b", "c");
    queueBroadcast();
    a.receive(NON_MEMBER, new Ping(7, "a", "c", C));
    assertThat(packetsTo(C)).containsExactly(List.of(new Ack(7, Bytes.utf8("payload"))));
  }

  // ---- indirect pings ----

  @Test
  @Promise("L3")
  void sixteen_indirect_pings_per_second_are_carried_out_for_non_members() {
    a.knows("b");
    queueBroadcast();
    IntStream.range(0, 17)
        .forEach(
            i -> a.receive(NON_MEMBER, new IndirectPing(i, VICTIM, "v", true, "s", NON_MEMBER)));
    assertThat(a.out.messagesTo(VICTIM, Ping.class)).hasSize(16);
    assertThat(packetsTo(VICTIM)).allMatch(parts -> parts.size() == 1);
    assertThat(a.swim.counters().count(SwimCounter.INDIRECT_PINGS_REFUSED)).isEqualTo(1);

    a.pass(500);
    assertThat(a.out.messagesTo(NON_MEMBER, Nack.class)).hasSize(16);
    assertThat(packetsTo(NON_MEMBER)).allMatch(parts -> parts.size() == 1);
  }

  @Test
  @Promise("L3")
  void indirect_pings_of_members_to_non_members_come_out_of_the_same_budget() {
    a.knows("b");
    IntStream.range(0, 17)
        .forEach(i -> a.receive(B, new IndirectPing(i, VICTIM, "v", false, "b", B)));
    assertThat(a.out.messagesTo(VICTIM, Ping.class)).hasSize(16);
  }

  @Test
  @Promise("L3")
  void indirect_pings_among_members_are_bounded_by_how_many_run() {
    a.knows("b", "c");
    IntStream.range(0, SwimLimits.MAX_INDIRECT_PINGS + 1)
        .forEach(i -> a.receive(B, new IndirectPing(i, C, "c", false, "b", B)));
    assertThat(a.out.messagesTo(C, Ping.class)).hasSize(SwimLimits.MAX_INDIRECT_PINGS);
    assertThat(a.swim.counters().count(SwimCounter.INDIRECT_PINGS_REFUSED)).isEqualTo(1);
  }

  @Test
  void naming_a_member_as_the_requester_does_not_bypass_the_limit() {
    a.knows("b", "c");
    IntStream.range(0, 17)
        .forEach(i -> a.receive(NON_MEMBER, new IndirectPing(i, C, "c", false, "b", B)));
    assertThat(a.out.messagesTo(C, Ping.class)).hasSize(16);
  }

  // ---- addresses ----

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "224.0.0.1", "255.255.255.255", "ff02::1", "::"})
  void nothing_is_sent_to_an_address_that_is_not_unicast(String ip) throws UnknownHostException {
    a.knows("b");
    PeerAddress many = new PeerAddress(InetAddress.getByName(ip), 7946);
    a.receive(B, new Alive(1, "x", many, Bytes.EMPTY, Versions.SERF));
    a.receive(B, new IndirectPing(1, many, "x", true, "b", B));
    a.pass(2_000);
    assertThat(packetsTo(many)).isEmpty();
    assertThat(a.swim.member("x")).isNull();
    assertThat(a.swim.counters().count(SwimCounter.ALIVE_INVALID)).isEqualTo(1);
    assertThat(a.swim.counters().count(SwimCounter.INDIRECT_PINGS_REFUSED)).isEqualTo(1);
  }

  // ---- member table ----

  @Test
  @Promise("L2")
  void the_table_takes_as_many_members_as_configured_and_not_one_more() {
    SwimConfig small = SwimConfig.lan().withMaxMembers(3);
    TestEngine full = new TestEngine(small, 1);
    full.receive(B, alive(1, "b"));
    full.receive(C, alive(1, "c"));
    full.receive(D, alive(1, "d"));
    assertThat(full.swim.size()).isEqualTo(3);
    assertThat(full.swim.member("d")).isNull();
    assertThat(full.swim.counters().count(SwimCounter.MEMBERS_REFUSED)).isEqualTo(1);

    full.receive(C, alive(2, "c"));
    assertThat(full.member("c").incarnation()).as("who is in goes on").isEqualTo(2);
  }

  @Test
  @Promise("L2")
  void twenty_thousand_members_are_the_default() {
    for (int i = 1; i < 20_001; i++) {
      a.receive(B, new Alive(1, "n" + i, B, Bytes.EMPTY, Versions.SERF));
    }
    assertThat(a.swim.size()).isEqualTo(20_000);
    assertThat(a.swim.counters().count(SwimCounter.MEMBERS_REFUSED)).isEqualTo(1);
  }
}
