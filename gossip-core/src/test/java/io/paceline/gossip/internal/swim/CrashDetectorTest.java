package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.D;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.swim.RecordingOutbox.Opened;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests watch connections and crash reports in a four-member cluster with LAN timing. The member
 * under test watches all three peers.
 */
class CrashDetectorTest {
  private final TestEngine a = new TestEngine();

  @BeforeEach
  void joinOverAFastNetwork() {
    join(a, "c", "d");
    a.ack(a.passUntilPing());
    a.knows("b").pass(1);
  }

  private static void join(TestEngine a, String... peers) {
    a.delegate.kind = MemberKind.EMBEDDED;
    // Update the metadata to add the local member to the watch ring.
    a.swim.updateMeta(0, Bytes.EMPTY);
    a.knows(peers).pass(1);
  }

  private List<Opened> streamsToB(boolean watch) {
    return a.out.opened.stream()
        .filter(
            one -> one.to().equals(B) && one.first() instanceof Ping ping && ping.watch() == watch)
        .toList();
  }

  private Opened lastToB(boolean watch) {
    List<Opened> all = streamsToB(watch);
    return all.get(all.size() - 1);
  }

  private void ack(Opened stream) {
    a.swim.onStream(
        a.nowNanos, stream.stream(), new Ack(((Ping) stream.first()).seqNo(), Bytes.EMPTY));
  }

  private void end(Opened stream, CloseReason reason) {
    a.swim.onStreamClosed(a.nowNanos, stream.stream(), reason);
  }

  private void breakWatch() {
    ack(lastToB(true));
    end(lastToB(true), CloseReason.CLOSED_BY_PEER);
  }

  private void report(long incarnation, String... watchers) {
    for (String watcher : watchers) {
      a.receive(C, new Suspect(incarnation, "b", watcher, true));
    }
  }

  private List<Suspect> reportsSent() {
    return a.out.messagesTo(D, Suspect.class).stream().filter(Suspect::crash).toList();
  }

  @Test
  @Promise({"G12", "S1"})
  void one_broken_watch_is_reported_but_hides_nothing_before_a_second_report() {
    breakWatch();
    end(lastToB(false), CloseReason.CONNECT_FAILED);
    a.pass(20);
    assertThat(reportsSent()).containsExactly(new Suspect(1, "b", "a", true));
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    assertThat(a.member("b").crashed()).isFalse();

    report(1, "c");
    assertThat(a.member("b").crashed()).isTrue();
  }

  @Test
  void a_refused_watch_that_was_never_acked_is_no_evidence() {
    end(lastToB(true), CloseReason.CONNECT_FAILED);
    a.pass(100);
    assertThat(streamsToB(false)).isEmpty();
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void an_ack_over_udp_clears_a_member_whose_firewall_resets_and_refuses_tcp() {
    breakWatch();
    end(lastToB(false), CloseReason.CONNECT_FAILED);
    a.pass(15);
    a.ackLastPingAt(B);
    a.pass(100);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(reportsSent()).isEmpty();
  }

  @Test
  void an_ack_over_tcp_clears_a_member_whose_datagrams_are_lost() {
    report(1, "c", "d");
    a.pass(45);
    ack(lastToB(false));
    a.pass(100);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void a_dying_listener_that_accepts_and_then_resets_does_not_clear_the_member() {
    report(1, "c", "d");
    a.pass(5);
    end(lastToB(false), CloseReason.IO_ERROR);
    a.pass(15);
    assertThat(a.member("b").crashed()).isTrue();
  }

  @Test
  @Promise({"G12", "S1"})
  void reports_have_no_effect_and_are_not_forwarded_before_the_local_check_fails() {
    report(1, "c", "d");
    a.pass(49);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    assertThat(a.out.messages(Suspect.class)).isEmpty();
    a.pass(1);
    assertThat(a.member("b").crashed()).isTrue();
    assertThat(reportsSent()).extracting(Suspect::from).containsExactly("c", "d");
  }

  @Test
  void an_ack_after_the_check_has_failed_still_disproves_the_crash() {
    breakWatch();
    a.pass(60);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.SUSPECT);
    ack(lastToB(false));
    report(1, "c");
    assertThat(a.member("b").crashed()).isFalse();
  }

  /** Returns a member that has no RTT samples yet and has received two crash reports about b. */
  private static TestEngine reportedToANewMember() {
    TestEngine fresh = new TestEngine();
    join(fresh, "b", "c", "d");
    fresh.receive(C, new Suspect(1, "b", "c", true));
    fresh.receive(D, new Suspect(1, "b", "d", true));
    return fresh;
  }

  /**
   * Records two RTT samples for b: 150 ms from the watch handshake, then {@code secondMillis} from
   * the next ping.
   */
  private void measureB(long secondMillis) {
    a.receive(B, TestEngine.alive(2, "b"));
    a.pass(300);
    ack(lastToB(true));
    a.pass(200 + secondMillis);
    a.ackLastPingAt(B);
  }

  @Test
  @Promise("S2")
  void a_slow_ack_of_a_member_that_was_starting_does_not_lengthen_its_check() {
    measureB(1);
    report(2, "c", "d");
    a.pass(50);
    assertThat(a.member("b").crashed()).isTrue();
  }

  @Test
  @Promise("S2")
  void a_distant_member_has_time_to_ack_although_all_others_are_near() {
    measureB(150);
    report(2, "c", "d");
    end(lastToB(false), CloseReason.REFUSED);
    a.pass(449);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
    a.pass(1);
    assertThat(a.member("b").crashed()).isTrue();
  }

  @Test
  @Promise("S2")
  void the_check_of_a_distant_member_takes_three_round_trips_even_without_a_refusal() {
    measureB(150);
    report(2, "c", "d");
    a.pass(449);
    assertThat(a.member("b").crashed()).isFalse();
    a.pass(1);
    assertThat(a.member("b").crashed()).isTrue();
  }

  /** Records one RTT sample for b by reopening its watch connection. */
  private void sampleB(long incarnation, long millis) {
    a.receive(B, TestEngine.alive(incarnation, "b"));
    a.pass(2 * millis);
    ack(lastToB(true));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, true", "3, false"})
  @Promise("S2")
  void only_three_slow_samples_in_a_row_lengthen_a_check(int slowSamples, boolean crashed) {
    sampleB(2, 1);
    for (int i = 1; i <= slowSamples; i++) {
      sampleB(2 + i, 100);
    }
    report(2 + slowSamples, "c", "d");
    a.pass(50);
    assertThat(a.member("b").crashed()).isEqualTo(crashed);
  }

  @Test
  @Promise("S2")
  void a_distant_member_does_not_lengthen_the_check_of_a_near_one() {
    a.passAcking(3_000, true, false);
    measureB(150);
    a.receive(D, new Suspect(1, "c", "d", true));
    a.pass(50);
    assertThat(a.stateOf("c")).isEqualTo(SwimState.SUSPECT);
  }

  @Test
  void a_member_that_has_measured_no_round_trip_assumes_a_slow_network() {
    TestEngine fresh = reportedToANewMember();
    fresh.pass(179);
    assertThat(fresh.member("b").crashed()).isFalse();
    fresh.pass(1);
    assertThat(fresh.member("b").crashed()).isTrue();
  }

  @Test
  void a_pause_of_the_local_process_does_not_fail_a_check() {
    report(1, "c", "d");
    a.nowNanos += 300_000_000;
    a.swim.onDeadline(a.nowNanos);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void only_two_different_peers_make_two_reports() {
    report(1, "c", "c", "b", "a", "stranger");
    a.pass(100);
    assertThat(a.member("b").crashed()).isFalse();
    assertThat(reportsSent()).isEmpty();
  }

  @Test
  @Promise("G12")
  void reports_about_an_earlier_incarnation_do_not_count() {
    report(1, "c");
    a.receive(B, TestEngine.alive(2, "b"));
    report(1, "c", "d");
    a.pass(100);
    assertThat(a.stateOf("b")).isEqualTo(SwimState.ALIVE);
  }

  @Test
  void the_local_member_refutes_a_report_about_itself() {
    long incarnation = a.member("a").incarnation();
    a.receive(C, new Suspect(incarnation, "a", "c", true));
    assertThat(a.member("a").incarnation()).isEqualTo(incarnation + 1);
  }

  @Test
  @Promise("L3")
  void a_flood_of_reports_starts_a_limited_number_of_checks() {
    for (int i = 0; i < 1_000; i++) {
      report(1, "c");
      a.ackLastPingAt(B);
    }
    assertThat(streamsToB(false)).hasSize(SwimLimits.CRASH_CHECKS_BURST);
    assertThat(a.swim.counters().count(SwimCounter.CRASH_REPORTS_REFUSED))
        .isEqualTo(1_000 - SwimLimits.CRASH_CHECKS_BURST);
  }

  @Test
  void watches_are_opened_again_from_a_new_local_address() {
    ack(lastToB(true));
    a.swim.moveTo(a.nowNanos, TestEngine.address("z"));
    assertThat(streamsToB(true)).hasSize(2);
  }

  @Test
  void a_watch_is_opened_again_for_a_higher_incarnation() {
    ack(lastToB(true));
    a.receive(B, TestEngine.alive(2, "b"));
    a.pass(1);
    assertThat(streamsToB(true)).hasSize(2);
  }

  @Test
  void a_watch_that_is_reset_again_and_again_backs_off() {
    for (long waitMillis : List.of(200L, 400L, 800L, 1_600L)) {
      int opened = streamsToB(true).size();
      breakWatch();
      a.ackLastPingAt(B);
      a.passAcking(waitMillis - 1, true, false);
      assertThat(streamsToB(true)).hasSize(opened);
      a.pass(1);
      assertThat(streamsToB(true)).hasSize(opened + 1);
    }
  }

  @Test
  @Promise("L3")
  void beyond_the_budget_the_oldest_watch_of_a_non_member_is_closed() {
    a.swim.onStream(0, new StreamId(false, 0), new Ping(1, "a", "b", B, A, true));
    IntStream.rangeClosed(1, SwimLimits.MAX_WATCHES)
        .forEach(
            i ->
                a.swim.onStream(
                    0, new StreamId(false, i), new Ping(1, "a", "x" + i, null, A, true)));
    assertThat(a.out.kept).hasSize(SwimLimits.MAX_WATCHES + 1);
    assertThat(a.out.closed).containsExactly(new StreamId(false, 1));
    assertThat(a.swim.counters().count(SwimCounter.WATCHES_EVICTED)).isEqualTo(1);
  }

  @Test
  void a_watch_for_another_name_is_not_kept() {
    a.swim.onStream(0, new StreamId(false, 1), new Ping(1, "z", "b", B, A, true));
    assertThat(a.out.kept).isEmpty();
    assertThat(a.out.closed).containsExactly(new StreamId(false, 1));
  }
}
