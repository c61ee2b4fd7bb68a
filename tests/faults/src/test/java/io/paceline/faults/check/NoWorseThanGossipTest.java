package io.paceline.faults.check;

import static io.paceline.faults.check.HandMadeHistory.AT_OWNER;
import static io.paceline.faults.check.HandMadeHistory.OWNER;
import static io.paceline.faults.check.HandMadeHistory.PEER;
import static io.paceline.faults.check.HandMadeHistory.STALE;
import static io.paceline.faults.check.HandMadeHistory.UNKNOWN;
import static io.paceline.faults.check.HandMadeHistory.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.FallsBackToGossip;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.TokenRevoked;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Consul is down from 40 s to 100 s, and the owner replaces its instance at 50 s. */
class NoWorseThanGossipTest {
  private static final Endpoint NEW = new Endpoint("10.0.0.1", 81);

  private final Guarantee guarantee = new NoWorseThanGossip();
  private final HandMadeHistory history =
      new HandMadeHistory()
          .add(new Watching(0, OWNER, List.of("web")))
          .add(new FallsBackToGossip(0, "peer"))
          .outage(40, 100, Outage.CONSUL, Outage.Kind.UNREACHABLE)
          .change(50, new Instance("web", 81, "owner", "owner"), Changed.State.HEALTHY)
          .change(50, WEB, Changed.State.DEAD);

  private static Reply stale(Endpoint... endpoints) {
    return Reply.of(List.of(endpoints), true, "");
  }

  @Test
  void stale_answer_must_follow_a_deployment() {
    history
        .answers(PEER, STALE, 55)
        .answers(PEER, stale(NEW), 70)
        .answers(PEER, stale(AT_OWNER, NEW), 71)
        .answers(PEER, UNKNOWN, 72);

    assertThat(history.violations(guarantee)).containsExactly(71, 72);
  }

  @Test
  void member_with_another_catalog_source_is_not_checked() {
    assertThat(history.answers(OWNER, STALE, 70).violations(guarantee)).isEmpty();
  }

  @Test
  void refusal_is_not_an_outage() {
    history.add(new TokenRevoked(41_000)).answers(PEER, STALE, 70);

    assertThat(history.violations(guarantee)).isEmpty();
  }

  @Test
  void restarted_server_may_refuse_the_token_for_a_few_seconds() {
    history.outage(90, 91, "consul-1", Outage.Kind.STARTING).answers(PEER, UNKNOWN, 89, 100, 102);

    assertThat(history.violations(guarantee)).containsExactly(89, 102);
  }

  @Test
  void gossip_need_not_know_the_instances_of_a_partitioned_owner() {
    history.outage(45, 80, "owner", Outage.Kind.PARTITIONED).answers(PEER, STALE, 70);

    assertThat(history.violations(guarantee)).isEmpty();
  }
}
