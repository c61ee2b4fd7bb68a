package io.paceline.gossip.internal.swim;

import static io.paceline.gossip.internal.swim.TestEngine.A;
import static io.paceline.gossip.internal.swim.TestEngine.B;
import static io.paceline.gossip.internal.swim.TestEngine.C;
import static io.paceline.gossip.internal.swim.TestEngine.address;
import static io.paceline.gossip.internal.swim.TestEngine.alive;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.testing.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests which member the failure detector probes next, with LAN timing. */
class ProbeTargetTest {
  private final TestEngine a = new TestEngine();

  /** Runs and acks the given number of probes, and returns their targets. */
  private static List<String> probed(TestEngine by, int count) {
    List<String> probed = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Ping ping = by.passUntilPing();
      by.ack(ping);
      // Answer any push/pulls. An unanswered one would start a firewall check, and its pings would
      // be mistaken for probes.
      by.out.opened.forEach(
          opened ->
              by.swim.onStream(
                  by.nowNanos, opened.stream(), new PushPull(false, List.of(), Bytes.EMPTY)));
      by.out.opened.clear();
      probed.add(ping.node());
    }
    return probed;
  }

  @Test
  void one_member_is_pinged_per_interval_and_each_once_per_turn() {
    a.knows("b", "c", "d");
    List<String> pinged = probed(a, 6);
    assertThat(pinged).containsOnly("b", "c", "d");
    assertThat(a.nowNanos / 1_000_000_000).isBetween(5L, 6L);
  }

  @Test
  void a_requested_probe_starts_at_once_and_at_most_once_per_interval() {
    a.knows("b", "c", "d");
    a.swim.probe(a.nowNanos, "nobody");
    for (int i = 0; i < 100; i++) {
      a.swim.probe(a.nowNanos, "c");
      a.ackLastPingTo("c");
    }
    assertThat(a.out.messages(Ping.class)).extracting(Ping::node).containsExactly("c");
  }

  @Test
  void a_probe_that_is_requested_during_a_round_is_the_next() {
    a.knows("b", "c", "d", "e", "f", "g");
    Ping running = a.passUntilPing();
    String wanted = running.node().equals("b") ? "c" : "b";
    a.swim.probe(a.nowNanos, wanted);
    a.ack(running);
    assertThat(probed(a, 1)).containsExactly(wanted);
  }

  /**
   * Runs eight warm-up probes, then returns how many of the next eight target the member that has
   * been silent the longest.
   *
   * @param before called before each counted probe with the member names, least recently heard from
   *     first
   */
  private int probesOfTheMostSilent(Consumer<List<String>> before) {
    List<String> bySilence = new ArrayList<>();
    int found = 0;
    for (int i = 0; i < 16; i++) {
      if (i >= 8) {
        before.accept(bySilence);
      }
      String probed = probed(a, 1).get(0);
      found += i >= 8 && probed.equals(bySilence.get(0)) ? 1 : 0;
      bySilence.remove(probed);
      bySilence.add(probed);
    }
    return found;
  }

  @Test
  @Promise("M3")
  void the_longest_silent_member_is_probed_and_a_ping_counts_as_contact() {
    a.knows("b", "c", "d");
    int found =
        probesOfTheMostSilent(
            bySilence -> {
              String next = bySilence.remove(0);
              a.receive(address(next), new Ping(7, "a", next, null));
              bySilence.add(next);
            });
    // Allow two misses, because every fourth probe picks its target by round robin.
    assertThat(found).isGreaterThanOrEqualTo(6);
  }

  @Test
  @Promise("M3")
  void one_probe_in_four_is_round_robin_so_that_frequent_pingers_are_probed_too() {
    a.knows("b", "c");
    Set<String> probed = new TreeSet<>();
    for (int i = 0; i < 4 * 2; i++) {
      a.receive(B, new Ping(7, "a", "b", null));
      Ping ping = a.passUntilPing();
      a.ack(ping);
      probed.add(ping.node());
    }
    assertThat(probed).containsExactly("b", "c");
  }

  @Test
  void the_pings_of_a_verification_and_of_a_firewall_check_do_not_count_as_contact() {
    a.knows("b", "c", "d");
    int found =
        probesOfTheMostSilent(
            bySilence -> {
              String next = bySilence.get(0);
              TestEngine peer = new TestEngine(next, SwimConfig.lan(), 1).withoutKey();
              peer.receive(A, alive(1, "a"));
              peer.ackLastPingTo("a");
              peer.pushPull(A, false);
              peer.swim.onStreamClosed(0, peer.out.opened.get(0).stream(), CloseReason.REFUSED);
              assertThat(peer.out.messagesTo(A, Ping.class)).hasSize(2);
              peer.out.messagesTo(A, Ping.class).forEach(ping -> a.receive(address(next), ping));
            });
    assertThat(found).isGreaterThanOrEqualTo(6);
  }

  @Test
  void a_ping_from_elsewhere_in_the_name_of_a_member_does_not_count_as_contact() {
    a.knows("b", "c", "d");
    int found =
        probesOfTheMostSilent(
            bySilence -> {
              String next = bySilence.get(0);
              a.receive(address("x"), new Ping(7, "a", next, address(next)));
            });
    assertThat(found).isGreaterThanOrEqualTo(6);
  }

  @Test
  @Promise("M4")
  void a_member_that_a_peer_suspects_is_probed_before_its_turn() {
    a.knows("b", "c", "d", "e", "f");
    Ping first = a.passUntilPing();
    // This member was just probed, so it would not normally be next.
    a.ack(first);
    a.receive(C, new Suspect(1, first.node(), "x"));
    assertThat(a.passUntilPing().node()).isEqualTo(first.node());
  }

  @Test
  void a_local_suspicion_triggers_no_early_probe() {
    a.knows("b", "c", "d", "e", "f");
    Ping failed = a.passUntilPing();
    Ping next = a.passUntilPing();
    assertThat(a.stateOf(failed.node())).isEqualTo(SwimState.SUSPECT);
    assertThat(next.node()).isNotEqualTo(failed.node());
  }

  @Test
  void a_flood_of_suspicions_takes_at_most_every_second_probe() {
    a.knows("b", "c", "d", "e", "f");
    Set<String> others = new TreeSet<>();
    for (long incarnation = 1; incarnation < 16; incarnation++) {
      a.receive(B, alive(incarnation, "b"));
      a.receive(C, new Suspect(incarnation, "b", "x"));
      Ping ping = a.passUntilPing();
      a.ack(ping);
      others.add(ping.node());
    }
    assertThat(others).contains("c", "d", "e", "f");
  }

  @Test
  void dead_and_left_members_are_not_probed_and_are_forgotten_after_a_while() {
    a.knows("b");
    a.learnsOfDeath(1, "b");
    a.pass(29_000);
    assertThat(a.out.messages(Ping.class)).isEmpty();
    assertThat(a.swim.member("b")).isNotNull();
    a.pass(3_000);
    assertThat(a.swim.member("b")).isNull();
  }
}
