package io.paceline.faults.check;

import static io.paceline.faults.check.HandMadeHistory.AT_OWNER;
import static io.paceline.faults.check.HandMadeHistory.NEGATIVE;
import static io.paceline.faults.check.HandMadeHistory.PEER;
import static io.paceline.faults.check.HandMadeHistory.SHOWN;
import static io.paceline.faults.check.HandMadeHistory.STALE;
import static io.paceline.faults.check.HandMadeHistory.WEB;
import static io.paceline.faults.check.HandMadeHistory.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import org.junit.jupiter.api.Test;

class ViewsConvergeTest {
  private final Guarantee guarantee = new ViewsConverge();
  private final HandMadeHistory history = new HandMadeHistory().healed(100);

  @Test
  void convergence_is_judged_by_the_last_answer() {
    history.answers(PEER, NEGATIVE, 101).answers(PEER, SHOWN, 102);

    assertThat(history.check(guarantee).hold()).isTrue();
    assertThat(history.answers(PEER, NEGATIVE, 103).violations(guarantee)).containsExactly(103);
  }

  @Test
  void an_answer_that_stays_stale_for_a_minute_violates_it() {
    history.answers(PEER, STALE, 159).answers(PEER, SHOWN, 160);

    assertThat(history.violations(guarantee)).containsExactly(159);
  }

  @Test
  void the_minute_starts_again_after_a_member_was_starved() {
    history.outage(110, 120, "peer", Outage.Kind.PAUSED).answers(PEER, STALE, 159);

    assertThat(history.answers(PEER, SHOWN, 179).violations(guarantee)).isEmpty();
  }

  @Test
  void an_instance_that_is_listed_twice_violates_it() {
    history.answers(PEER, shown(AT_OWNER, AT_OWNER), 101);

    assertThat(history.violations(guarantee)).containsExactly(101);
  }

  @Test
  void a_request_that_was_never_accepted_violates_it() {
    history.change(90, WEB, Changed.State.UNCERTAIN).answers(PEER, NEGATIVE, 101);

    assertThat(history.violations(guarantee)).containsExactly(90);
  }

  @Test
  void answers_from_before_the_heal_prove_nothing() {
    assertThat(history.answers(PEER, SHOWN, 99).check(guarantee).gaps()).hasSize(1);
  }
}
