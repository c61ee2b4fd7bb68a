package io.paceline.gossip.internal.engine;

import static io.paceline.gossip.internal.engine.DialingEngine.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.internal.engine.DialingEngine.Dial;
import io.paceline.gossip.internal.engine.PreviousRun.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node without a seed finds the peers of its previous run. */
class RejoinerTest {
  private static DialingEngine remembering(long seed, int peers) {
    DialingEngine a = new DialingEngine(seed);
    List<Peer> former =
        IntStream.range(0, peers).mapToObj(i -> new Peer("p" + i, address(10 + i))).toList();
    a.command(new Command.ExpectCluster(false, new PreviousRun(false, former)));
    a.command(new Command.Rejoin());
    return a;
  }

  private static List<Long> rounds(DialingEngine a) {
    return a.pings.stream().map(Dial::atMillis).distinct().toList();
  }

  private static List<Long> gaps(List<Long> times) {
    List<Long> gaps = new ArrayList<>();
    for (int i = 1; i < times.size(); i++) {
      gaps.add(times.get(i) - times.get(i - 1));
    }
    return gaps;
  }

  @Test
  void former_peers_are_first_pinged_in_their_stored_order() {
    DialingEngine a = remembering(1, 20);
    assertThat(a.pings.stream().map(Dial::to))
        .containsExactlyElementsOf(
            IntStream.range(0, Rejoiner.FIRST_PINGS).mapToObj(i -> address(10 + i)).toList());
  }

  @Test
  void without_peers_a_few_former_peers_are_pinged_every_four_to_eight_seconds() {
    DialingEngine a = remembering(1, 20);
    a.pass(Duration.ofMinutes(10));
    assertThat(gaps(rounds(a))).allMatch(gap -> gap >= 4_000 && gap <= 8_000);
    assertThat(gaps(rounds(a)).stream().distinct()).hasSizeGreaterThan(50);
    assertThat(a.pings.stream().map(Dial::to).distinct()).as("each gets its turn").hasSize(20);
    assertThat(a.pings)
        .hasSize(Rejoiner.FIRST_PINGS + Rejoiner.LATER_PINGS * (rounds(a).size() - 1));
  }

  @Test
  void nodes_that_restart_together_jitter_their_pings() {
    List<Long> second =
        LongStream.range(0, 20)
            .map(
                seed -> {
                  DialingEngine a = remembering(seed, 3);
                  a.pass(Duration.ofSeconds(9));
                  return rounds(a).get(1);
                })
            .boxed()
            .toList();
    assertThat(second).doesNotHaveDuplicates();
  }

  @Test
  void after_a_total_outage_the_first_to_come_back_finds_the_next_one_within_eight_seconds() {
    DialingEngine a = remembering(1, Rejoiner.LATER_PINGS);
    a.pass(Duration.ofMinutes(10));
    a.appears("p1", address(11));
    a.pass(Duration.ofSeconds(8).plusMillis(10));
    assertThat(a.knows("p1")).isTrue();
  }

  @Test
  void with_peers_one_missing_peer_is_pinged_every_thirty_to_sixty_seconds() {
    DialingEngine a = remembering(1, 5);
    a.appears("p1", address(11));
    a.pass(Duration.ofSeconds(20));
    assertThat(a.knows("p1")).isTrue();
    int dialed = a.pings.size();
    a.pass(Duration.ofMinutes(30));
    List<Dial> later =
        a.pings.subList(dialed, a.pings.size()).stream()
            .filter(ping -> !ping.to().equals(address(11))) // ignore regular probes
            .toList();
    assertThat(gaps(later.stream().map(Dial::atMillis).toList()))
        .hasSizeGreaterThan(20)
        .allMatch(gap -> gap >= 30_000 && gap <= 60_000);
  }

  @Test
  void a_process_of_another_name_at_a_remembered_address_is_not_joined() {
    DialingEngine a = remembering(1, 2);
    a.appears("stranger", address(11));
    a.pass(Duration.ofMinutes(10));
    assertThat(a.dials).isEmpty();
    assertThat(a.knows("stranger")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_node_that_has_left_joins_its_former_peers_only_if_its_seed_fails(boolean seedRuns) {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(address(2)));
    if (seedRuns) {
      a.appears("other-cluster", address(2));
    }
    a.appears("former", address(10));
    List<Peer> former = List.of(new Peer("former", address(10)));
    a.command(new Command.ExpectCluster(true, new PreviousRun(true, former)));
    a.command(new Command.Join(List.of("seed")));
    a.command(new Command.Rejoin());

    a.pass(Duration.ofSeconds(seedRuns ? 300 : 11));
    assertThat(a.knows("former")).isEqualTo(!seedRuns);
  }

  @Test
  void rejoining_stops_after_a_day() {
    DialingEngine a = remembering(1, 2);
    a.pass(Rejoiner.GIVE_UP_AFTER.plusSeconds(10));
    int dialed = a.pings.size();
    assertThat(dialed).isGreaterThan(10_000);
    a.pass(Duration.ofHours(1));
    assertThat(a.pings).hasSize(dialed);
  }
}
