package io.paceline.gossip.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Transport;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a member does differently in a large cluster (rules M14 and M18). */
class LargeClusterTest {
  private final TestEngine engine = new TestEngine();

  private static PeerAddress address(int member) {
    return new PeerAddress(TestEngine.B.ip(), member);
  }

  private void join(int members) {
    List<PushPullNode> nodes = new ArrayList<>();
    for (int i = 1; i <= members; i++) {
      nodes.add(
          new PushPullNode("m" + i, address(i), Bytes.EMPTY, 1, SwimState.ALIVE, Versions.SERF));
    }
    engine.pushPull(TestEngine.B, true);
    engine.swim.onStream(
        0, engine.out.opened.get(0).stream(), new PushPull(false, nodes, Bytes.EMPTY));
  }

  @Test
  @Promise("M14")
  void a_node_that_joins_a_large_cluster_broadcasts_only_itself() {
    join(10_000);
    assertThat(engine.swim.size()).isEqualTo(10_001);
    assertThat(engine.swim.queued()).isOne();
  }

  @Test
  void a_node_that_joins_a_small_cluster_broadcasts_all_members() {
    join(100);
    assertThat(engine.swim.queued()).isEqualTo(101);
  }

  @ParameterizedTest
  @CsvSource({"100, 6", "10000, 3"})
  @Promise("M14")
  void few_members_of_a_large_cluster_tell_a_suspect_or_dead_member_its_state(
      int peers, int limit) {
    join(peers);
    engine.knows("c");
    for (String accuser : List.of("m1", "m2", "m3")) {
      engine.receive(TestEngine.B, new Suspect(1, "c", accuser));
    }
    engine.passAcking(20_000);
    assertThat(engine.stateOf("c")).isEqualTo(SwimState.DEAD);
    assertThat(engine.out.messagesTo(TestEngine.C, Suspect.class)).hasSizeLessThan(limit);
    assertThat(engine.out.messagesTo(TestEngine.C, Dead.class)).hasSizeLessThan(limit);
  }

  @Test
  @Promise("M14")
  void the_accuser_always_reminds_the_suspect() {
    join(10_000);
    engine.knows("c");
    for (String accuser : List.of("a", "m1", "m2")) {
      engine.receive(TestEngine.B, new Suspect(1, "c", accuser));
    }
    engine.passAcking(20_000);
    assertThat(engine.out.messagesTo(TestEngine.C, Suspect.class))
        .hasSizeGreaterThanOrEqualTo(SuspicionReminders.REMINDERS);
  }

  @Test
  @Promise("M14")
  void most_verifications_fall_back_to_tcp_only_in_their_last_attempt() {
    join(100);
    engine.withoutKey().out.clear();
    for (int i = 1; i <= 10; i++) {
      engine.receive(
          address(1), new Alive(1, "x" + i, address(200 + i), Bytes.EMPTY, Versions.SERF));
    }
    engine.pass(2_000);
    assertThat(candidatesPingedOverTcp()).isLessThan(5);
    engine.pass(500);
    assertThat(candidatesPingedOverTcp()).isEqualTo(10);
  }

  private long candidatesPingedOverTcp() {
    return engine.out.opened.stream()
        .filter(opened -> opened.to().port() > 200 && opened.to().port() <= 210)
        .count();
  }

  @Test
  @Promise({"G7", "M14"})
  void a_joiner_is_pinged_unless_a_verifying_member_forwards_it() {
    join(200);
    engine.withoutKey().delegate.kind = MemberKind.AGENT;
    engine.receive(
        address(2), new Alive(2, "m2", address(2), RecordingDelegate.SERF_META, Versions.SERF));
    engine.receive(address(1), new Suspect(1, "m3", "m1"));
    engine.receive(address(1), TestEngine.alive(1, "c"));
    engine.receive(address(2), TestEngine.alive(1, "d")); // from a Serf agent
    engine.receive(address(3), TestEngine.alive(1, "e")); // from a suspect
    engine.receive(address(999), TestEngine.alive(1, "f")); // from a non-member
    engine.receive(address(1), new Alive(1, "g", address(1), Bytes.EMPTY, Versions.SERF));
    assertThat(engine.delegate.callbacks).endsWith("joined c");
    assertThat(engine.out.messages(Ping.class))
        .extracting(Ping::node)
        .containsExactly("d", "e", "f", "g");
  }

  @Test
  void a_dead_member_returns_without_a_ping_only_if_a_peer_forwards_it() {
    join(200);
    engine.knows("c").delegate.kind = MemberKind.AGENT;
    engine.learnsOfDeath(1, "c");
    engine.receive(TestEngine.C, TestEngine.alive(2, "c"));
    assertThat(engine.stateOf("c")).isEqualTo(SwimState.DEAD);
    engine.receive(address(1), TestEngine.alive(2, "c"));
    assertThat(engine.stateOf("c")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void in_a_small_cluster_every_member_pings_a_joiner() {
    join(127);
    engine.withoutKey().delegate.kind = MemberKind.AGENT;
    engine.receive(address(1), TestEngine.alive(1, "c"));
    assertThat(engine.out.messagesTo(TestEngine.C, Ping.class)).hasSize(1);
  }

  @Test
  @Promise("L2")
  void a_forged_sender_adds_at_most_sixteen_members_per_second() {
    join(200);
    engine.withoutKey().delegate.kind = MemberKind.AGENT;
    for (int i = 0; i < 100; i++) {
      engine.receive(address(1), TestEngine.alive(1, "x" + i));
    }
    assertThat(engine.swim.size()).isEqualTo(201 + 16);
  }

  @Test
  @Promise({"L3", "M14"})
  void behind_a_firewall_only_a_sample_of_the_idle_paths_is_checked_again() {
    join(1_000);
    engine.passAcking(900_000, true, false);
    engine.out.clear();
    engine.passAcking(180_000, true, false); // one push/pull interval
    assertThat(engine.out.opened.size()).isBetween(64, 256);

    assertThat(engine.swim.blockedPeers(Transport.TCP)).hasSize(1_000);
    // Open the firewall by acking over TCP as well.
    engine.passAcking(600_000);
    assertThat(engine.swim.blockedPeers(Transport.TCP)).hasSizeLessThan(1_000 - 3 * 64);
  }

  @ParameterizedTest
  @CsvSource({"127, 100, 3", "128, 100, 6", "1000, 100, 24", "3000, 100, 48", "1000, 1, 3"})
  @Promise("M18")
  void full_packets_are_followed_by_more_the_larger_the_cluster_is(
      int peers, int changes, int packets) {
    join(peers);
    engine.passAcking(3_000);
    engine.out.clear();

    update(changes);
    engine.pass(0);

    assertThat(engine.out.packets).hasSize(packets);
  }

  @Test
  @Promise("M18")
  void the_push_pull_after_a_burst_of_joins_waits_until_the_backlog_is_sent() {
    join(200);
    // Advance past the first periodic push/pull.
    engine.passAcking(30_000);
    engine.knows("c", "d", "e", "f", "g", "h", "i", "j");
    update(200);

    engine.passAcking(2_000);
    assertThat(pushPulls()).isZero();

    engine.passAcking(3_000);
    assertThat(engine.swim.queued()).isZero();
    assertThat(pushPulls()).isOne();
  }

  @Test
  @Promise("M18")
  void a_joiner_does_not_postpone_its_second_push_pull() {
    join(200);
    update(200);

    engine.passAcking(2_000);

    assertThat(engine.swim.queued()).isPositive();
    assertThat(pushPulls()).isEqualTo(2);
  }

  private void update(int members) {
    for (int i = 1; i <= members; i++) {
      engine.receive(address(i), new Alive(2, "m" + i, address(i), Bytes.EMPTY, Versions.SERF));
    }
  }

  private long pushPulls() {
    return engine.out.opened.stream().filter(opened -> opened.first() instanceof PushPull).count();
  }
}
