package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.D;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import org.junit.jupiter.api.Test;

/**
 * Tests how incarnation numbers determine message precedence, including at the maximum incarnation.
 */
class IncarnationTest {
  private static final PeerAddress ELSEWHERE = TestEngine.address("z");

  private final TestEngine a = new TestEngine();

  @Test
  void incarnation_zero_never_makes_a_member_alive() {
    a.receive(B, alive(0, "b"));
    assertThat(a.swim.member("b")).isNull();
  }

  @Test
  @Promise("M2")
  void alive_needs_a_strictly_higher_incarnation() {
    a.knows("b");
    a.receive(B, withMeta(1, "new"));
    assertThat(a.member("b").meta()).isEqualTo(Bytes.EMPTY);
    a.receive(B, withMeta(2, "new"));
    assertThat(a.member("b").meta()).isEqualTo(Bytes.utf8("new"));
    assertThat(a.delegate.callbacks).containsExactly("updated b ALIVE");
  }

  @Test
  @Promise("G9")
  void the_last_incarnation_is_rejected_because_it_cannot_be_refuted() {
    a.knows("b");
    a.receive(B, new Suspect(0xffff_ffffL, "a", "b"));
    a.receive(B, new Dead(0xffff_ffffL, "b", "c"));
    a.receive(B, alive(0xffff_ffffL, "c"));
    assertThat(a.swim.local().incarnation()).isEqualTo(1);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.swim.member("c")).isNull();
  }

  @Test
  @Promise("G9")
  void a_go_member_can_refute_the_highest_accepted_suspicion() {
    TestEngine peer = new TestEngine();
    peer.knows("b");
    peer.learnsOfDeath(0xffff_fffdL, "b");
    assertThat(peer.stateOf("b")).isEqualTo(SwimState.DEAD);
    peer.receive(B, alive(0xffff_fffeL, "b"));
    peer.ackLastPingTo("b");
    assertThat(peer.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  @Promise({"G9", "G10", "M16"})
  void a_member_that_is_pushed_to_the_last_incarnation_starts_again_from_one() {
    a.knows("b");
    a.receive(B, new Dead(0xffff_fffcL, "a", "b"));
    assertThat(a.swim.local().incarnation()).isEqualTo(0xffff_fffdL);

    a.swim.updateMeta(a.nowNanos, Bytes.utf8("tags"));
    assertThat(a.swim.local().incarnation()).isEqualTo(1);

    a.receive(B, new Alive(0xffff_fffeL, "a", A, Bytes.utf8("forged"), Versions.SERF));
    assertThat(a.swim.local().incarnation()).isEqualTo(2);
  }

  @Test
  @Promise("G9")
  void only_the_member_itself_can_wrap_its_incarnation_around() {
    a.knows("b", "c");
    a.receive(B, withMeta(0xffff_fffeL, "forged"));

    a.receive(C, withMeta(2, "true"));
    assertThat(a.member("b").meta()).isEqualTo(Bytes.utf8("forged"));
    assertThat(a.out.messagesTo(B, Suspect.class)).containsExactly(new Suspect(0, "b", "a"));

    a.receive(B, withMeta(2, "true"));
    assertThat(a.member("b").meta()).isEqualTo(Bytes.utf8("true"));
    assertThat(a.member("b").incarnation()).isEqualTo(2);
  }

  @Test
  void two_versions_of_one_incarnation_are_both_sent_to_the_member() {
    a.knows("b", "c");

    a.receive(C, withMeta(1, "other"));

    assertThat(a.out.messagesTo(B, Alive.class))
        .containsExactly(withMeta(1, "other"), alive(1, "b"));
  }

  /**
   * Calls {@code onMessage} directly because the fixture's {@code receive} would ack the
   * verification ping.
   */
  @Test
  @Promise({"G7", "G11"})
  void a_recorded_alive_message_does_not_bring_back_a_member_that_left() {
    a.knows("b", "c");
    a.receive(B, new Dead(1, "b", "b"));
    a.passAcking(40_000);
    assertThat(a.swim.member("b")).isNull();

    a.swim.onMessage(a.nowNanos, B, alive(1, "b"));
    a.pass(5_000);

    assertThat(a.swim.member("b")).isNull();
  }

  /**
   * At the maximum incarnation, suspicions from peers are ignored, so only a failed local probe can
   * mark the member dead.
   */
  @Test
  void a_member_at_the_last_incarnation_can_be_declared_dead_and_rejoin_after_the_purge() {
    a.knows("b");
    a.receive(B, alive(0xffff_fffeL, "b"));
    a.receive(C, new Dead(0xffff_fffeL, "b", "c"));
    a.receive(C, new Suspect(0xffff_fffeL, "b", "a"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    a.pass(30_000);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
    a.pass(40_000);
    assertThat(a.swim.member("b")).isNull();
    a.receive(B, alive(0xffff_fffeL, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void incarnations_beyond_two_to_the_31_are_positive() {
    a.knows("b");
    a.receive(B, alive(0x9000_0000L, "b"));
    a.receive(B, new Dead(0x8000_0000L, "b", "c"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  /**
   * This differs from memberlist, which would stay at incarnation 1 and let alive(2) revive the
   * member.
   */
  @Test
  void messages_about_a_dead_member_raise_the_incarnation_that_an_alive_must_exceed() {
    a.knows("b", "d");
    a.learnsOfDeath(1, "b");
    a.receive(C, new Dead(3, "b", "c"));
    a.receive(C, alive(2, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
    a.receive(D, new Suspect(6, "b", "d"));
    a.receive(C, alive(5, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
    a.receive(B, alive(7, "b"));
    a.ackLastPingTo("b");
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.delegate.callbacks).containsExactly("joined b");
  }

  @Test
  void a_suspect_is_not_cleared_by_an_alive_older_than_the_latest_suspicion() {
    a.knows("b", "c", "d");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(D, new Suspect(4, "b", "d"));
    a.receive(B, alive(3, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    a.receive(B, alive(5, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  /**
   * The higher incarnation means that we missed a refutation, so the member gets the full suspicion
   * timeout again.
   */
  @Test
  void a_suspect_message_with_a_later_incarnation_restarts_the_suspicion() {
    a.knows("b", "c", "d", "e");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(D, new Suspect(1, "b", "d"));
    a.passAcking(3_000);
    a.receive(D, new Suspect(2, "b", "d"));
    a.passAcking(3_900);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    assertThat(a.swim.counters().count(SwimCounter.SUSPICIONS_RAISED)).isEqualTo(2);
  }

  @Test
  void an_older_message_never_lowers_the_incarnation() {
    a.knows("b");
    a.receive(B, alive(5, "b"));
    a.learnsOfDeath(9, "b");
    a.receive(C, new Dead(7, "b", "c"));
    a.receive(C, alive(8, "b"));
    assertThat(a.member("b").incarnation()).isEqualTo(9);
  }

  @Test
  @Promise({"G9", "M2"})
  void a_stale_alive_does_not_resurrect_a_dead_member() {
    a.knows("b");
    a.learnsOfDeath(6, "b");
    a.receive(C, alive(5, "b"));
    a.receive(C, alive(6, "b"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
    a.receive(B, alive(7, "b"));
    a.ackLastPingTo("b");
    assertThat(a.delegate.callbacks).containsExactly("joined b");
  }

  /**
   * The member restarts at incarnation 1. It needs to learn that it was at incarnation 5 so that it
   * can refute with 6.
   */
  @Test
  void a_member_that_returns_at_another_address_learns_its_previous_incarnation() {
    a.knows("b", "c");
    a.receive(B, new Dead(5, "b", "b"));
    a.receive(ELSEWHERE, elsewhere());
    a.pass(500);
    a.ackLastPingAt(ELSEWHERE);
    assertThat(a.member("b").incarnation()).isEqualTo(5);
    a.pass(200);
    assertThat(a.out.messagesTo(ELSEWHERE, Alive.class))
        .contains(new Alive(5, "b", ELSEWHERE, Bytes.EMPTY, Versions.SERF));
    a.learnsOfDeath(4, "b");
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  private static Alive elsewhere() {
    return new Alive(1, "b", ELSEWHERE, Bytes.EMPTY, Versions.SERF);
  }

  private static Alive withMeta(long incarnation, String meta) {
    return new Alive(incarnation, "b", B, Bytes.utf8(meta), Versions.SERF);
  }
}
