package io.paceline.gossip.internal.engine;

import static io.paceline.gossip.internal.engine.DialingEngine.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.internal.engine.PreviousRun.Peer;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSearchTest {
  private static final PeerAddress SEED = address(2);

  @Test
  void a_node_is_still_loading_when_it_is_ready_and_names_the_seeds_that_fail() {
    DialingEngine a = start(PreviousRun.NONE, "refusing");
    a.pass(CatalogFreshness.READY_AFTER.plusSeconds(2));
    assertThat(a.freshness()).matches(Freshness::isStale).matches(FreshnessCause.LOADING::explains);
    assertThat(a.freshness().reason()).contains("could not join " + SEED);
  }

  @Test
  void a_serf_seed_completes_the_catalog_only_when_the_members_that_it_named_are_verified() {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(SEED));
    a.refuses(SEED);
    a.command(new Command.ExpectCluster(true, PreviousRun.NONE));
    a.command(new Command.Join(List.of("seed")));
    a.pass(Duration.ofMillis(10));

    a.appears("serf", SEED, "silent");
    a.pushesFrom(SEED);
    a.pass(Duration.ofMillis(10));
    assertThat(a.knows("serf")).isTrue();
    assertThat(a.freshness().isUnknown()).isTrue();

    a.pass(Duration.ofSeconds(5));
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  // ---- a lone node ----

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local",
        "nat",
        "refusing",
        "silent",
        "unresolved",
        "proxy",
        "local refusing",
        "local+silent",
        "local unresolved"
      })
  @Promise("F3")
  void a_lone_node_is_ready_after_ten_seconds_and_current_within_thirty(String seeds) {
    assertFollowsTheTimers(start(PreviousRun.NONE, seeds));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "localhost:7946", "127.0.0.1", "[::1]:7946"})
  @Promise("F3")
  void a_node_that_is_its_own_seed_on_loopback_is_current_at_once(String seed) {
    DialingEngine a = new DialingEngine(1);
    a.dns.put(seed, List.of(address(1)));
    a.command(new Command.ExpectCluster(true, PreviousRun.NONE));
    a.command(new Command.Join(List.of(seed)));
    a.pass(Duration.ofMillis(1));
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "local silent", "local unresolved"})
  @Promise("F3")
  void the_first_peer_ends_the_search_even_if_it_joined_through_this_node(String seeds) {
    DialingEngine a = start(PreviousRun.NONE, seeds);
    a.pass(Duration.ofSeconds(1));
    a.isJoinedBy(1);
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"local other-key", "local+silent+other-key", "other-key"})
  @Promise("F3")
  void a_rejected_node_stays_unready(String seeds) {
    DialingEngine a = start(new PreviousRun(false, formerPeers(2)), seeds);
    a.pass(Duration.ofMinutes(10));
    assertThat(a.freshness().isUnknown()).isTrue();
    assertThat(a.freshness().reason()).contains("whose key this one lacks");
  }

  @Test
  void a_peer_with_the_same_wrong_key_does_not_outweigh_the_members_that_reject_both() {
    DialingEngine a = start(PreviousRun.NONE, "other-key+refusing+silent");
    a.hasOtherKey(address(3));
    a.pass(Duration.ofSeconds(1));
    a.appears("twin", address(2));
    a.pass(Duration.ofMinutes(1));
    assertThat(a.knows("twin")).isTrue();
    assertThat(a.freshness().isUnknown()).isTrue();
  }

  @Test
  @Promise("F3")
  void former_peers_count_as_seeds_from_the_time_that_gossip_starts() {
    DialingEngine a = new DialingEngine(1);
    a.command(new Command.ExpectCluster(false, new PreviousRun(false, formerPeers(2))));
    a.pass(Duration.ofMinutes(1));

    a.command(new Command.Rejoin());
    assertFollowsTheTimers(a);
  }

  private static void assertFollowsTheTimers(DialingEngine a) {
    a.pass(Duration.ofSeconds(9));
    assertThat(a.freshness().isUnknown()).isTrue();
    a.pass(Duration.ofSeconds(3));
    assertThat(a.freshness().isStale()).isTrue();
    a.pass(Duration.ofSeconds(15));
    assertThat(a.freshness().isStale()).isTrue();
    a.pass(Duration.ofSeconds(2));
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  private static List<Peer> formerPeers(int count) {
    return IntStream.range(0, count).mapToObj(i -> new Peer("p" + i, address(20 + i))).toList();
  }

  /**
   * Starts an engine with the given space-separated seeds. Each seed's name describes how its
   * address behaves, and a name like {@code a+b} resolves to two addresses.
   */
  private static DialingEngine start(PreviousRun previous, String seeds) {
    Map<String, PeerAddress> hosts =
        Map.of(
            "local",
            address(1),
            "refusing",
            address(2),
            "silent",
            address(3),
            "nat",
            address(4),
            "other-key",
            address(5),
            "proxy",
            address(6));
    DialingEngine a = new DialingEngine(1);
    a.refuses(address(2));
    a.leadsBack(address(4));
    a.hasOtherKey(address(5));
    a.closesConnections(address(6));
    Map<String, SeedKind> kinds = new LinkedHashMap<>();
    for (String seed : seeds.split(" ", -1)) {
      kinds.put(seed, SeedKind.LIST);
      a.dns.put(
          seed,
          Stream.of(seed.split("[+]", -1)).filter(hosts::containsKey).map(hosts::get).toList());
    }
    a.command(new Command.ExpectCluster(true, previous));
    a.command(new Command.Join(kinds));
    a.command(new Command.Rejoin());
    return a;
  }
}
