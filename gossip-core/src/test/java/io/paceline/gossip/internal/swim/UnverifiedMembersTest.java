package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how new members are verified in an unencrypted cluster. */
class UnverifiedMembersTest {
  private static final PeerAddress NOWHERE = address("z");

  private final TestEngine a = new TestEngine().withoutKey();

  private void flood(int from, int to) {
    IntStream.range(from, to).forEach(i -> a.receive(NOWHERE, claim("fake-" + i, NOWHERE)));
  }

  private static Alive claim(String name, PeerAddress address) {
    return new Alive(1, name, address, Bytes.EMPTY, Versions.SERF);
  }

  private Ping pingTo(PeerAddress to) {
    List<Ping> pings = a.out.messagesTo(to, Ping.class);
    return pings.get(pings.size() - 1);
  }

  private void letIn(String name) {
    a.receive(address(name), alive(1, name));
    a.ack(pingTo(address(name)));
    a.out.clear();
    a.delegate.callbacks.clear();
  }

  /** Advances time while b acks its pings immediately and all other pings go unanswered. */
  private void passWithB(long millis) {
    int seen = a.out.packets.size();
    for (long i = 0; i < millis; i++) {
      a.pass(1);
      for (; seen < a.out.packets.size(); seen++) {
        a.out.packets.get(seen).parts().stream()
            .filter(message -> message instanceof Ping ping && ping.node().equals("b"))
            .forEach(ping -> a.ack((Ping) ping));
      }
    }
  }

  @Test
  @Promise({"G7", "M9"})
  void a_new_name_is_pinged_immediately_and_becomes_a_member_when_it_acks() {
    a.receive(B, alive(1, "b"));
    assertThat(a.swim.size()).isEqualTo(1);
    assertThat(a.out.messagesTo(B, Ping.class)).extracting(Ping::node).containsExactly("b");

    a.ack(pingTo(B));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.delegate.callbacks).containsExactly("joined a", "joined b");
    a.pass(200);
    assertThat(a.out.messagesTo(B, Alive.class)).contains(alive(1, "b"));
  }

  @Test
  void a_leave_that_overtakes_the_first_ack_is_applied_after_it() {
    a.receive(B, alive(1, "b"));
    a.receive(B, new Dead(1, "b", "b"));
    a.ack(pingTo(B));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.LEFT);
  }

  @Test
  void a_leave_that_overtakes_the_ack_of_a_returning_member_is_applied_after_it() {
    letIn("b");
    a.receive(B, new Dead(1, "b", "c"));
    a.pass(1_500);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);

    a.receive(B, alive(2, "b"));
    a.receive(B, new Dead(2, "b", "b"));
    a.ack(pingTo(B));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.LEFT);
  }

  @Test
  void the_leave_of_an_earlier_run_does_not_remove_a_new_member() {
    a.receive(B, alive(2, "b"));
    a.receive(B, new Dead(1, "b", "b"));
    a.ack(pingTo(B));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void of_two_spellings_that_are_verified_at_once_only_the_first_becomes_a_member() {
    a.delegate.kind = MemberKind.AGENT;
    a.receive(B, claim("n1", B));
    a.receive(C, claim("N1", C));
    a.ack(pingTo(B));
    a.ack(pingTo(C));

    assertThat(a.stateOf("n1")).isEqualTo(SwimState.ALIVE);
    assertThat(a.swim.member("N1")).isNull();
  }

  @Test
  @Promise({"L2", "M9"})
  void a_name_that_never_acks_expires_without_being_listed_or_rebroadcast() {
    letIn("b");
    a.receive(B, claim("fake", NOWHERE));
    passWithB(2_999);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_EXPIRED)).isZero();
    passWithB(2);

    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_EXPIRED)).isEqualTo(1);
    assertThat(a.swim.member("fake")).isNull();
    assertThat(a.delegate.callbacks).noneMatch(line -> line.contains("fake"));
    assertThat(a.out.messages(Alive.class)).noneMatch(m -> m.node().equals("fake"));
    assertThat(a.out.messages(Ping.class)).filteredOn(m -> m.node().equals("fake")).hasSize(3);
  }

  @Test
  void an_expired_name_can_be_verified_again() {
    a.receive(B, alive(1, "b"));
    a.pass(3_001);
    a.receive(B, alive(1, "b"));
    a.ack(pingTo(B));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  @Promise("L2")
  void two_hundred_new_names_are_pinged_per_second_and_the_next_one_is_rejected() {
    flood(0, 200);
    assertThat(a.out.messages(Ping.class)).hasSize(200);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isZero();

    flood(200, 201);
    assertThat(a.out.messages(Ping.class)).hasSize(200);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isEqualTo(1);

    // Advance the clock without running timers, so that no pings are retried.
    a.nowNanos += 1_000_000_000;
    flood(201, 402);
    assertThat(a.out.messages(Ping.class)).hasSize(400);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isEqualTo(2);
  }

  @Test
  void a_repeated_claim_costs_nothing() {
    IntStream.range(0, 1_000).forEach(i -> flood(0, 1));
    assertThat(a.out.messages(Ping.class)).hasSize(1);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isZero();
  }

  @Test
  void the_latest_claim_during_verification_wins() {
    a.receive(B, alive(3, "b"));
    a.receive(B, alive(7, "b"));
    a.receive(B, alive(5, "b"));
    a.ack(pingTo(B));
    assertThat(a.member("b").incarnation()).isEqualTo(7);
  }

  @Test
  void a_wrong_address_claimed_first_does_not_keep_the_right_one_out() {
    a.receive(C, claim("b", NOWHERE));
    a.receive(B, alive(1, "b"));
    a.ack(pingTo(B));
    assertThat(a.member("b").address()).isEqualTo(B);
  }

  @Test
  @Promise("L2")
  void concurrent_verifications_are_limited() {
    SwimConfig lan = SwimConfig.lan();
    SwimConfig.Probe slow =
        new SwimConfig.Probe(Duration.ofMinutes(10), Duration.ofMinutes(5), 3, 8);
    TestEngine patient = new TestEngine(lan.withProbe(slow), 1).withoutKey();
    for (int i = 0; i < 5_000; i++) {
      // Send claims as fast as the rate limit allows.
      patient.nowNanos += 5_000_000;
      patient.receive(NOWHERE, claim("fake-" + i, NOWHERE));
    }
    assertThat(patient.out.messages(Ping.class)).hasSize(SwimLimits.MAX_UNVERIFIED_MEMBERS);
  }

  @Test
  @Promise("G7")
  void unverified_names_are_excluded_from_cluster_size_gossip_and_probes() {
    letIn("b");
    flood(0, 200);
    a.out.clear();
    // Trigger a refutation so that there is something to gossip.
    a.receive(B, new Dead(8, "a", "b"));
    passWithB(2_500);

    assertThat(a.swim.size()).isEqualTo(2);
    assertThat(a.out.messagesTo(NOWHERE, Alive.class)).isEmpty();
    assertThat(a.out.messages(Ping.class))
        .filteredOn(m -> m.node().equals("b"))
        .hasSizeBetween(2, 3);
  }

  @Test
  void only_an_ack_with_the_sent_sequence_number_verifies_a_member() {
    a.receive(B, alive(1, "b"));
    long number = pingTo(B).seqNo();
    a.receive(B, new Ack(number + 1, Bytes.EMPTY));
    // Simulate an attacker guessing that sequence numbers count up from 1.
    a.receive(B, new Ack(1, Bytes.EMPTY));
    assertThat(a.swim.member("b")).isNull();
  }

  @Test
  void verification_falls_back_to_indirect_and_tcp_pings() {
    letIn("c");
    a.receive(C, alive(1, "b"));
    long number = pingTo(B).seqNo();
    a.pass(500);
    assertThat(a.out.messagesTo(C, IndirectPing.class))
        .containsExactly(new IndirectPing(number, B, "b", false, "a", A));
    assertThat(a.out.opened.get(0).to()).isEqualTo(B);

    // Member c relays the ack for the indirect ping.
    a.receive(C, new Ack(number, Bytes.EMPTY));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.out.closed).contains(a.out.opened.get(0).stream());
  }

  @Test
  void a_tcp_ack_verifies_a_member() {
    a.receive(C, alive(1, "b"));
    a.pass(500);
    RecordingOutbox.Opened opened = a.out.opened.get(0);
    long number = ((Ping) opened.first()).seqNo();

    a.swim.onStream(a.nowNanos, opened.stream(), new Ack(number + 1, Bytes.EMPTY));
    assertThat(a.swim.member("b")).isNull();
    a.swim.onStream(a.nowNanos, opened.stream(), new Ack(number, Bytes.EMPTY));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  @Promise("L2")
  void the_fallback_is_limited_to_sixteen_members_per_second() {
    letIn("b");
    flood(0, 200);
    a.pass(500);
    assertThat(a.out.opened).hasSize(16);
    assertThat(a.out.messagesTo(B, IndirectPing.class)).hasSize(16);
  }

  @Test
  @Promise({"G7", "M9"})
  void members_from_an_outgoing_push_pull_need_no_verification() {
    a.pushPull(B, true);
    a.swim.onStream(a.nowNanos, a.out.opened.get(0).stream(), state(0, 1_000));
    assertThat(a.swim.size()).isEqualTo(1_001);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isZero();
  }

  @Test
  @Promise("L2")
  void members_from_an_incoming_push_pull_must_ack_a_ping() {
    a.swim.onStream(a.nowNanos, new StreamId(false, 1), state(0, 1_000));
    assertThat(a.swim.size()).isEqualTo(1);
    assertThat(a.out.messages(Ping.class)).hasSize(200);
    assertThat(a.swim.counters().count(SwimCounter.UNVERIFIED_MEMBERS_REFUSED)).isEqualTo(800);
  }

  private static PushPull state(int from, int to) {
    List<PushPullNode> nodes =
        IntStream.range(from, to)
            .mapToObj(
                i ->
                    new PushPullNode(
                        "n" + i, NOWHERE, Bytes.EMPTY, 1, SwimState.ALIVE, Versions.SERF))
            .toList();
    return new PushPull(true, nodes, Bytes.EMPTY);
  }

  @Test
  void a_suspect_refutes_without_being_pinged() {
    letIn("b");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(C, alive(2, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void a_member_that_returns_at_another_address_must_ack_there() {
    letIn("b");
    a.learnsOfDeath(1, "b");
    a.receive(C, claim("b", NOWHERE));
    // Let the ping to the old address time out.
    a.pass(500);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);

    a.ack(pingTo(NOWHERE));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.member("b").address()).isEqualTo(NOWHERE);
  }

  @Test
  void with_a_key_a_new_name_is_a_member_once_it_has_acked() {
    TestEngine keyed = new TestEngine(SwimConfig.lan(), 1);
    keyed.receive(B, alive(1, "b"));
    assertThat(keyed.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }
}
