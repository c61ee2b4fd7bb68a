package io.paceline.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Sent;
import org.junit.jupiter.api.Test;

class WorkSubsidesTest {
  private final Guarantee guarantee = new WorkSubsides();

  /** An idle member sends 3 packets, 0.1 connections and 1 request per second. */
  private final HandMadeHistory history = new HandMadeHistory().add(idle(10)).add(fault(30));

  private static Injected fault(long second) {
    return new Injected(second * 1000, "starved", "peer");
  }

  private static Phase rest(long second) {
    return new Phase(second * 1000, Phase.Kind.RESTING);
  }

  /** Returns what was sent in the ten seconds from the given one. */
  private static Sent sent(long second, long packets, long connections, long requests) {
    return new Sent(second * 1000, (second + 10) * 1000, "peer", packets, connections, requests);
  }

  private static Sent idle(long second) {
    return sent(second, 30, 1, 10);
  }

  private static Sent busy(long second) {
    return sent(second, 1_000, 1, 10);
  }

  private boolean isUndecided() {
    return WorkSubsides.isUndecided(new GroundTruth(history.facts()));
  }

  @Test
  void a_member_may_be_busy_for_a_minute_after_the_fault() {
    history.healed(100).add(busy(90)).add(busy(159)).add(idle(169));

    assertThat(history.check(guarantee).hold()).isTrue();
  }

  @Test
  void too_many_packets_connections_or_requests_are_each_a_violation() {
    history
        .healed(100)
        .add(sent(160, 111, 1, 10))
        .add(sent(170, 30, 8, 10))
        .add(sent(180, 30, 1, 41))
        .add(sent(190, 110, 7, 40));

    assertThat(history.violations(guarantee)).containsExactly(160, 170, 180);
  }

  @Test
  void the_guarantee_applies_between_two_rounds_of_faults() {
    history.add(rest(50)).add(busy(110)).add(busy(120)).add(fault(125)).add(busy(200));

    assertThat(history.violations(guarantee)).containsExactly(110);
  }

  @Test
  void the_traffic_of_changing_applications_is_allowed_only_while_they_change() {
    history.add(sent(20, 90, 1, 10)).add(rest(50)).add(sent(110, 140, 1, 10));
    history.healed(120).add(sent(180, 140, 1, 10));

    assertThat(history.violations(guarantee)).containsExactly(180);
  }

  @Test
  void the_minute_starts_again_after_an_outage_but_not_after_a_short_pause() {
    history.healed(100).outage(110, 120, "owner", Outage.Kind.PAUSED);
    history.outage(150, 152, "peer", Outage.Kind.PAUSED).add(busy(170)).add(busy(180));

    assertThat(history.violations(guarantee)).containsExactly(180);
  }

  @Test
  void a_run_that_ends_within_a_minute_of_its_last_fault_is_inconclusive() {
    history.add(rest(40)).add(idle(100)).add(fault(110)).healed(120).add(idle(170));

    assertThat(history.check(guarantee).gaps()).singleElement().asString().contains("a minute");
  }

  @Test
  void a_run_without_an_idle_level_is_inconclusive() {
    HandMadeHistory unmeasured = new HandMadeHistory().add(fault(30)).healed(100);
    assertThat(unmeasured.check(guarantee).hold()).isFalse();
    assertThat(unmeasured.add(idle(160)).check(guarantee).hold()).isFalse();
  }

  @Test
  void the_next_fault_waits_until_a_busy_member_is_idle_or_out_of_time() {
    history.add(rest(50)).add(busy(70));
    assertThat(isUndecided()).isTrue();
    history.add(idle(80));
    assertThat(isUndecided()).isFalse();
    history.add(busy(100));
    assertThat(isUndecided()).isTrue();
    history.add(busy(110));
    assertThat(isUndecided()).isFalse();
  }
}
