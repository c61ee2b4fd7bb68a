package io.paceline.faults.check;

import static io.paceline.faults.check.HandMadeHistory.NEGATIVE;
import static io.paceline.faults.check.HandMadeHistory.OWNER;
import static io.paceline.faults.check.HandMadeHistory.PEER;
import static io.paceline.faults.check.HandMadeHistory.SHOWN;
import static io.paceline.faults.check.HandMadeHistory.STALE;
import static io.paceline.faults.check.HandMadeHistory.UNKNOWN;
import static io.paceline.faults.check.HandMadeHistory.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.ConsulErased;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.ReadsConsul;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoFalseNegativesTest {
  private final Guarantee guarantee = new NoFalseNegatives();
  private final HandMadeHistory history = new HandMadeHistory();

  @Test
  void only_a_negative_answer_violates_it() {
    history.answers(PEER, SHOWN, 2).answers(PEER, STALE, 3).answers(PEER, UNKNOWN, 4);
    history.answers(PEER, Reply.none("refused"), 5).answers(PEER, NEGATIVE, 6);

    assertThat(history.violations(guarantee)).containsExactly(6);
    assertThat(history.check(guarantee).checked()).isEqualTo(3);
  }

  @Test
  void an_outage_of_consul_delays_a_new_instance_only_for_the_members_that_read_it() {
    history.change(5, HandMadeHistory.WEB, Changed.State.DEAD);
    history.change(20, HandMadeHistory.WEB, Changed.State.HEALTHY);
    history.outage(10, 60, Outage.CONSUL, Outage.Kind.UNREACHABLE).answers(PEER, NEGATIVE, 89, 91);
    assertThat(history.violations(guarantee)).containsExactly(89, 91);

    history.add(new ReadsConsul(0, "peer"));
    assertThat(history.violations(guarantee)).containsExactly(91);
  }

  @Test
  void an_empty_answer_is_a_negative_answer_even_if_it_is_marked_as_stale() {
    history.answers(PEER, Reply.of(List.of(), true, ""), 6);

    assertThat(history.violations(guarantee)).containsExactly(6);
  }

  @Test
  void a_member_that_has_restarted_is_partitioned_or_was_paused_must_not_answer_negatively() {
    history
        .outage(10, 20, "peer", Outage.Kind.DOWN)
        .outage(40, 90, "peer", Outage.Kind.PARTITIONED);
    history.outage(130, 150, "peer", Outage.Kind.PAUSED).answers(PEER, NEGATIVE, 20, 80, 150);

    assertThat(history.violations(guarantee)).containsExactly(20, 80, 150);
  }

  @Test
  void the_promise_resumes_30_seconds_after_an_outage_of_the_owner() {
    history.outage(10, 20, "owner", Outage.Kind.UNREACHABLE);
    history.outage(12, 15, "owner", Outage.Kind.DOWN).answers(PEER, NEGATIVE, 9, 10, 49, 50);

    assertThat(history.violations(guarantee)).containsExactly(9, 50);
  }

  @Test
  void either_side_of_a_partition_may_answer_negatively_only_after_a_minute() {
    history
        .outage(10, 100, "peer", Outage.Kind.PARTITIONED)
        .answers(PEER, NEGATIVE, 69, 70, 129, 130);
    history.outage(200, 300, "owner", Outage.Kind.PARTITIONED).answers(PEER, NEGATIVE, 259, 260);

    assertThat(history.violations(guarantee)).containsExactly(69, 130, 259);
  }

  @Test
  void the_minute_without_negative_answers_ends_when_the_owner_stops_or_the_member_restarts() {
    history
        .outage(10, 100, "owner", Outage.Kind.PARTITIONED)
        .outage(20, 25, "peer", Outage.Kind.DOWN);
    history
        .outage(200, 300, "owner", Outage.Kind.PAUSED)
        .outage(220, 300, "owner", Outage.Kind.DOWN);

    assertThat(history.answers(PEER, NEGATIVE, 19, 26, 219, 220).violations(guarantee))
        .containsExactly(19, 219);
  }

  @Test
  void a_partitioned_member_may_answer_negatively_for_an_instance_that_it_may_never_have_seen() {
    history.change(5, WEB, Changed.State.DEAD).change(10, WEB, Changed.State.HEALTHY);
    history.outage(20, 100, "peer", Outage.Kind.PARTITIONED).answers(PEER, NEGATIVE, 50, 130);

    assertThat(history.violations(guarantee)).containsExactly(130);
  }

  @ParameterizedTest
  @ValueSource(strings = {"peer", "owner"})
  void a_data_loss_in_consul_is_an_excuse_only_if_the_reader_or_the_owner_restarts(String host) {
    history.add(new ReadsConsul(0, "peer")).add(new ConsulErased(50_000));
    history.outage(10, 20, host, Outage.Kind.RESTARTING).outage(11, 19, host, Outage.Kind.DOWN);
    history.outage(60, 70, host, Outage.Kind.RESTARTING).outage(61, 69, host, Outage.Kind.DOWN);
    history.answers(PEER, NEGATIVE, 21, 51, 71, 94, 95);

    assertThat(history.violations(guarantee)).containsExactly(21, 51, 95);
  }

  @Test
  void a_partition_never_excuses_a_member_that_reads_consul() {
    history.add(new ReadsConsul(0, "peer")).outage(10, 200, "peer", Outage.Kind.PARTITIONED);

    assertThat(history.answers(PEER, NEGATIVE, 150).violations(guarantee)).containsExactly(150);
  }

  @Test
  void a_member_that_starts_in_isolation_waits_before_it_answers_negatively() {
    history
        .outage(10, 100, "peer", Outage.Kind.PARTITIONED)
        .outage(15, 20, "peer", Outage.Kind.DOWN);

    assertThat(history.answers(PEER, NEGATIVE, 21, 44, 45).violations(guarantee))
        .containsExactly(21, 44);
  }

  @Test
  void a_starting_member_may_briefly_repeat_a_peer_that_has_just_started_or_returned() {
    history.add(new Watching(0, new Observer("third", "paris", Observer.Api.DNS), List.of()));
    history
        .outage(10, 31, "peer", Outage.Kind.DOWN)
        .outage(15, 30, "third", Outage.Kind.PARTITIONED);
    history
        .outage(50, 60, "peer", Outage.Kind.DOWN)
        .outage(55, 70, "third", Outage.Kind.PARTITIONED);
    history.outage(80, 90, "peer", Outage.Kind.DOWN).outage(80, 91, "third", Outage.Kind.DOWN);

    assertThat(history.answers(PEER, NEGATIVE, 32, 40, 61, 92, 100).violations(guarantee))
        .containsExactly(40, 61, 100);
  }

  @Test
  void an_instance_that_is_deregistering_may_be_absent() {
    history.change(10, WEB, Changed.State.UNCERTAIN).answers(PEER, NEGATIVE, 9, 10, 100);

    assertThat(history.violations(guarantee)).containsExactly(9);
  }

  @Test
  void a_new_instance_is_promised_once_the_observer_has_run_for_the_bound() {
    history.change(5, WEB, Changed.State.DEAD);
    history.change(10, new Instance("web", 81, "owner", "owner"), Changed.State.HEALTHY);
    history.outage(11, 60, "peer", Outage.Kind.PAUSED).answers(PEER, NEGATIVE, 60, 89, 90);

    assertThat(history.violations(guarantee)).containsExactly(90);
  }

  @Test
  void an_overloaded_machine_and_a_starved_owner_count_as_outages() {
    // With a second owner, the minute for a silent owner does not apply.
    history.change(0, new Instance("web", 81, "third", "third"), Changed.State.DEAD);
    history.outage(10, 15, Outage.ALL_HOSTS, Outage.Kind.PAUSED);
    history.outage(50, 53, "owner", Outage.Kind.PAUSED).answers(PEER, NEGATIVE, 44, 45, 82, 83);

    assertThat(history.violations(guarantee)).containsExactly(45, 83);
  }

  @Test
  void a_pause_that_is_too_short_for_a_false_failure_excuses_no_negative_answer() {
    history.outage(10, 12, "owner", Outage.Kind.PAUSED).answers(PEER, NEGATIVE, 13);

    assertThat(history.violations(guarantee)).containsExactly(13);
  }

  @Test
  void an_outage_just_before_the_run_settles_has_its_30_seconds_too() {
    history
        .add(new Outage(100, 900, "owner", Outage.Kind.PARTITIONED))
        .answers(PEER, NEGATIVE, 30, 31);

    assertThat(history.violations(guarantee)).containsExactly(31);
  }

  @Test
  void a_slow_response_is_no_outage() {
    history.add(new Answered(50_000, 55_000, OWNER, "web", Reply.none("timed out")));

    assertThat(history.answers(PEER, NEGATIVE, 56).violations(guarantee)).containsExactly(56);
  }

  @Test
  void an_announced_restart_leaves_no_gap_until_its_grace_has_expired() {
    history
        .outage(10, 30, "owner", Outage.Kind.RESTARTING)
        .outage(11, 28, "owner", Outage.Kind.DOWN);
    history
        .outage(50, 80, "owner", Outage.Kind.RESTARTING)
        .outage(51, 78, "owner", Outage.Kind.DOWN);

    assertThat(history.answers(PEER, NEGATIVE, 25, 74, 75, 79).violations(guarantee))
        .containsExactly(25, 74);
  }
}
