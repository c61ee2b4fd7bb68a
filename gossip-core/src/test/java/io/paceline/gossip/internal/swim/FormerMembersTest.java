package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.D;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that failed and left members do not count toward the cluster size. */
class FormerMembersTest {
  private static final int FORMER = 3_000;

  /**
   * Smaller than {@link #FORMER} because each failure starts a suspicion that scans the member
   * table.
   */
  private static final int FAILED = 500;

  private final TestEngine a = new TestEngine();

  /** Adds many members, and immediately marks them as failed or left. */
  private void comeAndGo(int members, String by) {
    for (int i = 0; i < members; i++) {
      String name = "x" + i;
      a.receive(B, alive(1, name));
      a.receive(B, new Dead(1, name, by.isEmpty() ? name : by));
    }
    // Wait out the period in which they could refute.
    a.passAcking(1_000);
  }

  @Test
  @Promise("M9")
  void a_member_that_returns_after_it_was_purged_is_sent_the_leave_that_would_remove_it() {
    a.knows("b", "c");
    a.receive(B, new Dead(3, "b", "b"));
    a.delegate.remembered = a.swim.member("b");
    a.passAcking(60_000);
    assertThat(a.swim.member("b")).isNull();
    a.out.clear();

    a.receive(B, alive(3, "b"));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.out.packets)
        .singleElement()
        .satisfies(
            packet -> {
              assertThat(packet.to()).isEqualTo(B);
              assertThat(packet.parts()).containsExactly(new Dead(3, "b", "b"));
            });
  }

  @Test
  void a_member_that_returns_with_a_higher_incarnation_has_nothing_to_refute() {
    a.knows("b", "c");
    a.receive(B, new Dead(3, "b", "b"));
    a.delegate.remembered = a.swim.member("b");
    a.passAcking(60_000);
    a.out.clear();

    a.receive(B, alive(4, "b"));

    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.out.messages(Dead.class)).isEmpty();
  }

  @Test
  void former_members_do_not_affect_the_suspicion_timeout() {
    a.knows("b", "c", "d", "e");
    comeAndGo(FORMER, "");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(C, new Suspect(1, "b", "d"));
    a.receive(C, new Suspect(1, "b", "e"));
    a.passAcking(3_900);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    a.passAcking(200);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
  }

  @Test
  void former_members_do_not_affect_the_retransmit_limit() {
    a.knows("b", "c");
    comeAndGo(FORMER, "");
    a.passAcking(60_000);
    a.out.clear();
    a.receive(B, alive(2, "c"));
    a.passAcking(10_000);
    assertThat(a.out.messages(Alive.class)).hasSize(SwimMath.retransmitLimit(4, 3));
  }

  @Test
  void former_members_do_not_affect_the_push_pull_interval() {
    a.knows("b", "c");
    comeAndGo(FORMER, "");
    a.passAcking(60_000);
    a.out.clear();
    a.passAcking(5 * 60_000);
    assertThat(a.out.opened.stream().filter(o -> o.first() instanceof PushPull)).hasSize(10);
  }

  @Test
  void alive_members_receive_a_broadcast_immediately_after_a_mass_failure() {
    a.knows("b", "c");
    comeAndGo(FAILED, "b");
    // Stay within the period in which dead members still receive gossip.
    a.passAcking(25_000);
    a.out.clear();
    a.receive(B, alive(1, "d"));
    a.passAcking(300);
    for (var peer : List.of(B, C, D)) {
      assertThat(a.out.messagesTo(peer, Alive.class)).contains(alive(1, "d"));
    }
  }

  @Test
  @Promise("L2")
  void former_members_are_evicted_when_the_table_is_full() {
    SwimConfig lan = SwimConfig.lan();
    TestEngine full = new TestEngine(lan.withMaxMembers(3), 1).knows("b", "c");
    full.receive(B, alive(1, "d"));
    assertThat(full.swim.member("d")).isNull();
    full.receive(C, new Dead(1, "c", "c"));
    full.receive(B, alive(1, "d"));
    assertThat(full.stateOf("d")).isEqualTo(SwimState.ALIVE);
    assertThat(full.swim.member("c")).isNull();
  }
}
