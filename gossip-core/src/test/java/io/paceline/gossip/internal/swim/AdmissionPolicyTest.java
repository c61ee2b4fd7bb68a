package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.Versions;
import io.paceline.testing.Promise;
import org.junit.jupiter.api.Test;

/** Tests when the admission policy is consulted and what happens when it rejects a claim. */
class AdmissionPolicyTest {
  private static final PeerAddress ELSEWHERE = TestEngine.address("z");

  private final TestEngine a = new TestEngine();

  @Test
  @Promise("G6")
  void a_rejected_member_is_neither_added_nor_rebroadcast() {
    a.knows("c");
    a.admission.admits = false;
    a.receive(C, alive(1, "b"));
    a.pass(1_000);
    assertThat(a.swim.member("b")).isNull();
    assertThat(a.out.messages(Alive.class)).noneMatch(sent -> sent.node().equals("b"));
    assertThat(a.swim.counters().count(SwimCounter.ALIVE_DENIED)).isEqualTo(1);
  }

  @Test
  void a_rejected_change_leaves_a_member_as_it_was() {
    a.knows("b");
    a.admission.admits = false;
    a.receive(B, new Alive(2, "b", B, Bytes.utf8("new"), Versions.SERF));
    assertThat(a.member("b").meta()).isEqualTo(Bytes.EMPTY);
    assertThat(a.member("b").incarnation()).isEqualTo(1);
  }

  @Test
  void a_rejected_address_causes_neither_a_challenge_nor_a_conflict() {
    a.knows("b");
    a.admission.admits = false;
    a.receive(C, new Alive(9, "b", ELSEWHERE, Bytes.EMPTY, Versions.SERF));
    a.receive(C, new Dead(1, "b", "b"));
    a.receive(C, new Alive(9, "b", ELSEWHERE, Bytes.EMPTY, Versions.SERF));
    assertThat(a.delegate.callbacks).containsExactly("down b LEFT");
    assertThat(a.out.messagesTo(B, Ping.class)).isEmpty();
  }

  @Test
  void is_not_consulted_for_stale_claims_or_the_local_member() {
    a.knows("b");
    a.admission.askedAbout.clear();
    a.receive(B, alive(1, "b"));
    a.receive(B, new Alive(1, "a", A, Bytes.utf8("other"), Versions.SERF));
    assertThat(a.admission.askedAbout).isEmpty();
    assertThat(a.swim.local().incarnation()).isEqualTo(2);
  }
}
