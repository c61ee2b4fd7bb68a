package io.paceline.gossip.swim;

import static io.paceline.gossip.swim.TestEngine.A;
import static io.paceline.gossip.swim.TestEngine.B;
import static io.paceline.gossip.swim.TestEngine.C;
import static io.paceline.gossip.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Message.Alive;
import io.paceline.gossip.message.Message.Dead;
import io.paceline.gossip.message.Message.ErrorMessage;
import io.paceline.gossip.message.Message.Ping;
import io.paceline.gossip.message.Message.PushPull;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.PushPullNode;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the policy is consulted, and the effects of a rejection. */
class AdmissionPolicyTest {
  private static final PeerAddress ELSEWHERE = TestEngine.address("z");
  private static final StreamId INCOMING = new StreamId(false, 1);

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
    assertThat(a.swim.counters().count(SwimCounter.CLAIMS_REFUSED)).isEqualTo(1);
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

  @Test
  @Promise("G6")
  void a_rejected_join_receives_an_error_and_no_state_and_changes_nothing() {
    a.admission.admitsMerge = false;
    a.swim.onStream(a.nowNanos, INCOMING, join());
    assertThat(a.out.replies).hasSize(1);
    assertThat(a.out.replies.get(0).message()).isInstanceOf(ErrorMessage.class);
    assertThat(a.swim.member("b")).isNull();
    assertThat(a.delegate.callbacks).containsExactly("joined a");
    assertThat(a.swim.counters().count(SwimCounter.MERGES_REFUSED)).isEqualTo(1);
  }

  @Test
  void an_outgoing_join_fails_if_the_local_policy_rejects_it() {
    a.admission.admitsMerge = false;
    a.swim.pushPull(a.nowNanos, B, true);
    a.swim.onStream(a.nowNanos, a.out.opened.get(0).stream(), join());
    assertThat(a.swim.member("b")).isNull();
    assertThat(a.delegate.callbacks).last().asString().contains("merge hook");
  }

  @Test
  void the_merge_hook_is_not_called_for_anti_entropy() {
    a.admission.admitsMerge = false;
    a.swim.onStream(a.nowNanos, INCOMING, new PushPull(false, join().nodes(), Bytes.EMPTY));
    a.ackLastPingTo("b");
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  private static PushPull join() {
    PushPullNode b = new PushPullNode("b", B, Bytes.EMPTY, 1, SwimState.ALIVE, Versions.SERF);
    return new PushPull(true, List.of(b), Bytes.EMPTY);
  }
}
