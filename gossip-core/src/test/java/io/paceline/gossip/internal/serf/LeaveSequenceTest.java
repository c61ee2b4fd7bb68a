package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.SerfMessage.JoinIntent;
import io.paceline.gossip.internal.message.SerfMessage.LeaveIntent;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeaveSequenceTest {
  private final TestSerf a = new TestSerf().knows("b");

  @Test
  void the_intent_is_broadcast_before_the_swim_leave() {
    a.receive(new JoinIntent(9, "b"));
    a.broadcasts();
    a.serf.leave(a.nowNanos);
    assertThat(a.status("a")).isEqualTo(MemberStatus.LEAVING);
    assertThat(a.nextPacket()).containsExactly(new LeaveIntent(10, "a", false));
    a.pass(Duration.ofSeconds(1));
    assertThat(a.swim.left).as("transmissions are left").isFalse();
    a.broadcasts();
    a.pass(Duration.ofMillis(50));
    assertThat(a.swim.left).isTrue();
    assertThat(a.status("a")).isEqualTo(MemberStatus.LEFT);
  }

  @Test
  void the_intent_is_repeated_with_the_swim_leave() {
    a.serf.leave(a.nowNanos);
    a.broadcasts();
    a.pass(Duration.ofMillis(50));
    assertThat(a.swim.left).isTrue();
    assertThat(a.nextPacket()).containsExactly(new LeaveIntent(1, "a", false));
  }

  @Test
  void the_leave_finishes_a_second_after_the_swim_leave_was_broadcast() {
    a.serf.leave(a.nowNanos);
    a.broadcasts();
    a.pass(Duration.ofSeconds(1));
    a.swim.leaveSpread = true;
    a.pass(Duration.ofMillis(900));
    assertThat(a.events.leavesFinished).isZero();
    a.pass(Duration.ofMillis(200));
    assertThat(a.events.leavesFinished).isEqualTo(1);
  }

  @Test
  void a_leave_finishes_before_a_closing_node_gives_up_even_if_no_peer_receives_it() {
    a.serf.leave(a.nowNanos);
    a.pass(Duration.ofMillis(1490));
    assertThat(a.swim.left).isFalse();
    a.pass(Duration.ofMillis(2560));
    assertThat(a.events.leavesFinished).isEqualTo(1);
  }

  @Test
  void without_peers_a_leave_finishes_immediately() {
    TestSerf alone = new TestSerf();
    // With no peers, the leave counts as already broadcast.
    alone.swim.leaveSpread = true;
    alone.serf.leave(alone.nowNanos);
    alone.pass(Duration.ofMillis(1));
    assertThat(alone.events.leavesFinished).isEqualTo(1);
  }

  @Test
  void without_peers_a_leave_waits_three_seconds_for_a_pending_join() {
    TestSerf alone = new TestSerf();
    alone.swim.leaveSpread = true;
    alone.swim.joinPending = true;
    alone.serf.leave(alone.nowNanos);
    alone.pass(Duration.ofMillis(2990));
    assertThat(alone.swim.left).isFalse();
    alone.pass(Duration.ofMillis(20));
    assertThat(alone.events.leavesFinished).isEqualTo(1);
  }

  @Test
  void with_peers_a_leave_does_not_wait_for_a_pending_join() {
    a.swim.joinPending = true;
    a.serf.leave(a.nowNanos);
    assertThat(a.status("a")).isEqualTo(MemberStatus.LEAVING);
  }

  @Test
  void a_leave_finishes_when_the_last_peer_departs() {
    a.serf.leave(a.nowNanos);
    a.swim.down(a.nowNanos, "b", SwimState.DEAD);
    a.pass(Duration.ofMillis(20));
    assertThat(a.swim.left).isTrue();
  }

  @Test
  void leaving_is_idempotent() {
    a.serf.leave(a.nowNanos);
    a.serf.leave(a.nowNanos);
    assertThat(a.broadcasts()).hasSize(1);
    a.swim.leaveSpread = true;
    a.pass(Duration.ofSeconds(20));
    assertThat(a.events.leavesFinished).isEqualTo(1);
  }

  @Test
  void a_leaving_node_does_not_refute_its_leave_intent() {
    a.serf.leave(a.nowNanos);
    a.broadcasts();
    a.receive(new LeaveIntent(50, "a", false));
    assertThat(a.broadcasts()).containsExactly(new LeaveIntent(50, "a", false));
  }

  @Test
  void a_leaving_node_does_not_announce_a_pending_join() {
    a.serf.join(a.nowNanos, TestSerf.C, PushPullOutcome.IGNORED);
    a.serf.leave(a.nowNanos);
    a.swim.lastPushPull.accept(a.nowNanos, Optional.empty(), List.of());
    assertThat(a.broadcasts()).containsExactly(new LeaveIntent(1, "a", false));
  }
}
