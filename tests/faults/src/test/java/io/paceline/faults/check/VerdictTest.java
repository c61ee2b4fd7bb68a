package io.paceline.faults.check;

import static io.paceline.faults.check.HandMadeHistory.NEGATIVE;
import static io.paceline.faults.check.HandMadeHistory.PEER;
import static io.paceline.faults.check.HandMadeHistory.SHOWN;
import static io.paceline.faults.check.HandMadeHistory.STALE;
import static io.paceline.faults.check.HandMadeHistory.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Measured;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Sent;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private static final Instance OLD = new Instance("web", 79, "owner", "owner");

  /** A valid history that only needs more answers to pass the checker. */
  private final HandMadeHistory history =
      new HandMadeHistory()
          .add(new Measured(1_000, "peer", 10_000, 30, 50))
          .add(new Sent(1_000, 9_000, "peer", 20, 1, 2))
          .change(2, OLD, Changed.State.DEAD)
          .add(new Injected(10_000, "restart", "peer"))
          .healed(100)
          .add(new Measured(102_000, "peer", 11_000, 31, 49))
          .add(new Sent(160_000, 170_000, "peer", 25, 0, 0))
          .answers(PEER, SHOWN, 101);

  private HandMadeHistory withAnswers() {
    return history.answers(PEER, SHOWN, LongStream.range(30, 50).toArray());
  }

  @Test
  void a_correct_history_passes() {
    Verdict verdict = Verdict.of(withAnswers().facts());

    assertThat(verdict.passed()).as(verdict.summary()).isTrue();
    assertThat(verdict.timelines()).isEmpty();
  }

  @Test
  void a_run_with_few_answers_fails() {
    Verdict verdict = Verdict.of(history.facts());

    assertThat(verdict.passed()).isFalse();
    assertThat(verdict.summary())
        .contains("TOO LITTLE: it applied to only 1 answers of DNS at peer");
  }

  @Test
  void a_member_that_always_answers_unknown_fails_the_run() {
    history.answers(PEER, UNKNOWN, LongStream.range(30, 50).toArray());

    assertThat(Verdict.of(history.facts()).passed()).isFalse();
  }

  @Test
  void an_unknown_stale_or_missing_answer_before_the_heal_fails_the_run() {
    for (Reply useless : List.of(UNKNOWN, STALE, Reply.none("connection refused"))) {
      List<Fact> facts = new ArrayList<>(withAnswers().facts());
      facts.add(new Answered(60_000, 60_001, PEER, "web", useless));

      assertThat(Verdict.of(facts).passed()).as(useless.toString()).isFalse();
    }
  }

  @Test
  void resources_prove_nothing_if_every_member_was_restarted() {
    history.outage(10, 20, "peer", Outage.Kind.DOWN);

    assertThat(history.check(new NoResourceLeaks()).gaps()).hasSize(1);
  }

  @Test
  void an_empty_history_fails() {
    assertThat(Verdict.of(List.of()).passed()).isFalse();
  }

  @Test
  void a_process_that_exits_fails_the_run() {
    Verdict verdict = Verdict.of(withAnswers().add(new Failed(60_000, "peer", "exit")).facts());

    assertThat(verdict.passed()).isFalse();
  }

  @Test
  void a_member_that_stays_busy_fails_the_run() {
    withAnswers().add(new Sent(170_000, 180_000, "peer", 900, 0, 0));

    assertThat(Verdict.of(history.facts()).failedGuarantees()).containsExactly("work subsides");
  }

  @Test
  void growth_of_the_heap_the_threads_or_the_descriptors_counts_as_a_leak() {
    Guarantee level = new NoResourceLeaks();

    history.add(new Measured(103_000, "peer", 15_000, 30, 50));
    assertThat(history.violations(level)).containsExactly(103);
    history.add(new Measured(104_000, "peer", 10_000, 43, 50));
    assertThat(history.violations(level)).containsExactly(104);
    history.add(new Measured(105_000, "peer", 10_000, 30, 75));
    assertThat(history.violations(level)).containsExactly(105);
    history.add(new Measured(106_000, "peer", 10_000, 30, 50));
    assertThat(history.violations(level)).isEmpty();
  }

  @Test
  void a_series_of_violations_has_one_timeline_without_repeated_answers() {
    withAnswers().answers(PEER, NEGATIVE, 60, 61, 62).answers(PEER, SHOWN, 63);

    assertThat(Verdict.of(history.facts()).timelines())
        .startsWith(
            """
            VIOLATION of "no false negatives" (3 times, DNS at peer)
              first at 60.00 s  DNS at peer, web: NEGATIVE ()
              web at owner:80 has been healthy and reachable since 0.00 s
                     0.00 s  owner has the address 10.0.0.1
                     0.00 s  web at owner:80 is HEALTHY: a change
                     1.00 s  the system is SETTLED
                    10.00 s  nemesis: restart at peer
                    30.00 s  DNS at peer, web: CURRENT [10.0.0.1:80] ()
              ->    60.00 s  DNS at peer, web: NEGATIVE ()
                    63.00 s  DNS at peer, web: CURRENT [10.0.0.1:80] ()
            """);
  }
}
