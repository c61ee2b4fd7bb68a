package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.testing.Promise;
import org.junit.jupiter.api.Test;

/** Lost broadcasts must not cause false failures. */
class StaleSuspicionRepliesTest {
  private final TestEngine a = new TestEngine();

  @Test
  @Promise("M4")
  void the_sender_of_a_stale_suspicion_receives_the_refutation() {
    a.knows("b", "c");
    a.receive(B, alive(7, "b"));
    a.out.clear();
    a.receive(C, new Suspect(6, "b", "d"));
    assertThat(a.out.messagesTo(C, Alive.class)).containsExactly(alive(7, "b"));
    a.receive(C, new Dead(6, "b", "c"));
    assertThat(a.out.messagesTo(C, Alive.class)).hasSize(2);
  }

  @Test
  void a_peer_that_suspects_the_local_member_receives_the_refutation_immediately() {
    a.knows("c");
    a.receive(C, new Suspect(1, "a", "d"));
    assertThat(a.out.messagesTo(C, Alive.class)).extracting(Alive::incarnation).containsExactly(2L);
    // Repeat the suspicion, as if c had missed the refutation.
    a.receive(C, new Suspect(1, "a", "d"));
    assertThat(a.out.messagesTo(C, Alive.class))
        .extracting(Alive::incarnation)
        .containsExactly(2L, 2L);
    assertThat(a.swim.local().incarnation()).isEqualTo(2);
  }

  @Test
  @Promise("M6")
  void a_peer_that_was_declared_dead_during_a_partition_receives_the_refutation_too() {
    a.knows("b", "c");
    a.learnsOfDeath(1, "c");
    a.receive(C, new Suspect(1, "a", "c"));
    assertThat(a.out.messagesTo(C, Alive.class)).containsExactly(alive(2, "a"));
  }

  /** The dead peer's address may have been reassigned to a node in another cluster. */
  @Test
  void the_address_of_a_dead_peer_gets_no_other_reply() {
    a.knows("b", "c");
    a.receive(B, alive(7, "b"));
    a.learnsOfDeath(1, "c");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(C, new Suspect(1, "a", "stranger"));
    assertThat(a.out.messagesTo(C, Alive.class)).isEmpty();
  }

  @Test
  void a_non_member_gets_no_reply() {
    a.knows("b");
    a.receive(B, alive(7, "b"));
    a.out.clear();
    a.receive(address("x"), new Suspect(6, "b", "d"));
    a.receive(address("x"), new Suspect(1, "a", "d"));
    assertThat(a.out.messagesTo(address("x"), Alive.class)).isEmpty();
  }

  @Test
  void replies_to_stale_suspicions_are_rate_limited() {
    a.knows("b", "c");
    a.receive(B, alive(7, "b"));
    a.out.clear();
    for (int i = 0; i < 1_000; i++) {
      a.receive(C, new Suspect(6, "b", "d"));
    }
    assertThat(a.out.messagesTo(C, Alive.class)).hasSize(128);
  }

  @Test
  @Promise("M4")
  void a_suspicion_is_resent_to_the_suspect_and_to_peers_before_it_expires() {
    a.knows("b", "c", "d", "e");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(C, new Suspect(1, "b", "d"));
    // This confirmation cuts the timeout to 4 s, measured from the first suspicion.
    a.receive(C, new Suspect(1, "b", "e"));
    a.passAcking(1_950);
    a.out.clear();
    a.passAcking(2_000);
    assertThat(a.out.messagesTo(B, Suspect.class))
        .filteredOn(new Suspect(1, "b", "a")::equals)
        .hasSizeGreaterThanOrEqualTo(SuspicionReminders.REMINDERS - 1);
    assertThat(a.out.messagesTo(address("e"), Suspect.class)).contains(new Suspect(1, "b", "c"));
    assertThat(a.out.messagesTo(A, Suspect.class)).isEmpty();
  }

  @Test
  void a_refutation_that_reached_only_one_peer_still_clears_the_suspicion() {
    a.knows("b", "c", "d", "e");
    a.receive(C, new Suspect(1, "b", "c"));
    a.receive(C, new Suspect(1, "b", "d"));
    a.receive(C, new Suspect(1, "b", "e"));
    a.passAcking(3_900);
    a.receive(address("d"), alive(2, "b"));
    a.passAcking(10_000);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void a_late_confirmation_leaves_time_for_a_few_reminders() {
    a.knows("b", "c", "d", "e");
    a.receive(C, new Suspect(1, "b", "c"));
    a.passAcking(8_000);
    a.receive(C, new Suspect(1, "b", "d"));
    // This confirmation cuts the timeout to 4 s, and more time than that has already passed.
    a.receive(C, new Suspect(1, "b", "e"));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    a.passAcking(900);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    a.passAcking(200);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.DEAD);
  }
}
