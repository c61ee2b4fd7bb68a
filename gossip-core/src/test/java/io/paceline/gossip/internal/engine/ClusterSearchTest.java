package io.paceline.gossip.internal.engine;

import static io.paceline.gossip.internal.engine.DialingEngine.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.Cause;
import io.paceline.gossip.internal.engine.PreviousRun.Kind;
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
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSearchTest {
  private static final PeerAddress SEED = address(2);

  @Test
  void the_catalog_is_expected_from_the_start_until_the_seeds_have_failed() {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(SEED));
    a.refuses(SEED);
    a.command(new Command.ExpectCluster(true, PreviousRun.UNKNOWN));
    assertThat(Cause.LOADING.explains(a.freshness())).isTrue();

    a.command(new Command.Join(List.of("seed")));
    a.pass(Duration.ofMillis(10));
    assertThat(Cause.LOADING.explains(a.freshness())).isFalse();
  }

  @Test
  void a_serf_seed_completes_the_catalog_only_when_the_members_that_it_named_are_verified() {
    DialingEngine a = new DialingEngine(1);
    a.dns.put("seed", List.of(SEED));
    a.refuses(SEED);
    a.command(new Command.ExpectCluster(true, PreviousRun.UNKNOWN));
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
  @CsvSource({
    // The node is itself a seed, so any other members would connect to it.
    "UNKNOWN, local refusing, true",
    "UNKNOWN, nat, true",
    "UNKNOWN, nat refusing, true",
    "UNKNOWN, local+refusing, true",
    // The node may have restarted during a network partition.
    "UNKNOWN, local silent, false",
    "UNKNOWN, local unresolved, false",
    "UNKNOWN, local+silent, false",
    "UNKNOWN, local proxy, false",
    // The cluster may be running without its seed, and its members would not connect to this node.
    "UNKNOWN, refusing, false",
    "UNKNOWN, unresolved, false",
    // The node was the cluster's last member in its previous run.
    "MEMBER, silent, true",
    "LEFT, unresolved, true",
  })
  @Promise("F3")
  void a_lone_node_is_ready_after_the_timeout_but_current_only_with_evidence(
      Kind previous, String seeds, boolean isCluster) {
    DialingEngine a = start(new PreviousRun(previous, List.of()), seeds);
    a.pass(ClusterSearch.TIMEOUT.minusSeconds(1));
    assertThat(a.freshness().isUnknown()).as("members that start together get time").isTrue();

    a.pass(Duration.ofSeconds(3));
    assertThat(a.freshness().isUnknown()).isFalse();
    a.pass(Duration.ofSeconds(isCluster ? 0 : 600));
    assertThat(a.freshness().isCurrent()).isEqualTo(isCluster);
    assertThat(Cause.wasNeverComplete(a.freshness())).isEqualTo(!isCluster);
    assertThat(Cause.UNAVAILABLE.explains(a.freshness())).isEqualTo(!isCluster);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN, local other-key", "UNKNOWN, local+silent+other-key", "MEMBER, other-key"})
  @Promise("F3")
  void a_rejected_node_stays_unready(Kind previous, String seeds) {
    DialingEngine a = start(new PreviousRun(previous, List.of()), seeds);
    a.pass(Duration.ofMinutes(10));
    assertThat(a.freshness().isUnknown()).isTrue();
    assertThat(a.freshness().reason()).contains("same key").doesNotContain("bootstrap");
  }

  @Test
  void a_peer_with_the_same_wrong_key_does_not_outweigh_the_members_that_reject_both() {
    DialingEngine a = start(PreviousRun.UNKNOWN, "other-key+refusing+silent");
    a.hasOtherKey(address(3));
    a.pass(Duration.ofSeconds(1));
    a.appears("twin", address(2));
    a.pass(Duration.ofMinutes(1));
    assertThat(a.knows("twin")).isTrue();
    assertThat(a.freshness().isUnknown()).isTrue();
  }

  @Test
  @Promise("F3")
  void a_node_is_the_cluster_when_the_hosts_of_all_former_peers_refuse_connections() {
    DialingEngine a = start(new PreviousRun(Kind.MEMBER, formerPeers(100)), "silent");
    // Simulate a network that takes a minute to come up.
    a.pass(Duration.ofMinutes(1));
    formerPeers(100).forEach(peer -> a.refuses(peer.address()));
    a.pass(Duration.ofSeconds(45));
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("F3")
  void one_unresponsive_former_peer_keeps_a_seed_stale_until_the_command_that_the_reason_names() {
    DialingEngine a = start(new PreviousRun(Kind.MEMBER, formerPeers(2)), "local refusing");
    a.refuses(formerPeers(2).get(0).address());
    a.pass(Duration.ofMinutes(10));
    assertThat(a.freshness().isStale()).isTrue();
    assertThat(a.freshness().reason()).contains("paceline bootstrap", "GossipNode.bootstrap()");

    a.command(new Command.Bootstrap());
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  @Test
  void a_former_peer_is_not_awaited_if_it_had_failed_or_this_node_has_its_address() {
    List<Peer> former =
        List.of(new Peer("failed", address(20), false), new Peer("old-name", address(1), true));
    DialingEngine a = start(new PreviousRun(Kind.MEMBER, former), "silent");
    a.pass(Duration.ofSeconds(25));
    assertThat(a.freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("F3")
  void the_search_for_former_peers_does_not_expire_before_gossip_has_started() {
    DialingEngine a = new DialingEngine(1);
    a.command(new Command.ExpectCluster(false, new PreviousRun(Kind.MEMBER, formerPeers(2))));
    a.pass(Duration.ofMinutes(1));

    a.command(new Command.Rejoin());
    a.pass(ClusterSearch.TIMEOUT.dividedBy(2));
    assertThat(a.freshness().isUnknown()).isTrue();

    a.pass(ClusterSearch.TIMEOUT);
    assertThat(a.freshness().isStale()).isTrue();
  }

  @Test
  void a_node_is_loading_until_the_first_pings_of_its_former_peers_have_failed() {
    DialingEngine a = new DialingEngine(1);
    a.command(new Command.ExpectCluster(false, new PreviousRun(Kind.MEMBER, formerPeers(2))));
    a.command(new Command.Rejoin());
    assertThat(a.freshness().reason()).isEqualTo("joining the cluster");

    a.pass(Rejoiner.INTERVAL_ALONE);
    assertThat(a.freshness().reason()).contains("paceline bootstrap", "GossipNode.bootstrap()");
  }

  private static List<Peer> formerPeers(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Peer("p" + i, address(20 + i), true))
        .toList();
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
