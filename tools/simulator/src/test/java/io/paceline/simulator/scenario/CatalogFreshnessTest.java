package io.paceline.simulator.scenario;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.PreviousRun;
import io.paceline.gossip.internal.engine.PreviousRun.Peer;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.Agreement;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when a member's catalog counts as current, stale or unknown. Each member registers a
 * service named after itself.
 */
class CatalogFreshnessTest {
  private Simulation simulation = new Simulation(1, SimulationOptions.lan());

  // ---- initial catalog sync ----

  @Test
  void a_node_without_seeds_is_a_complete_cluster_of_one() {
    assertThat(start("a").catalog().service("web").isAbsent()).isTrue();
  }

  @Test
  @Promise("F2")
  void a_joiner_is_unknown_until_it_has_all_services() {
    // Use enough members that the response doesn't fit in one datagram.
    List<VirtualNode> cluster = cluster(40);
    VirtualNode joiner = start("joiner", "n0");
    assertThat(freshness(joiner).isUnknown()).isTrue();
    forbidFalseNegatives(List.of(joiner), cluster);
    awaitCurrent(List.of(joiner), ofSeconds(2));
  }

  @Test
  @Promise("F2")
  void a_joiner_becomes_current_while_services_change_all_the_time() {
    VirtualNode busy = cluster(3).get(1);
    for (int i = 1; i < 2_000; i++) {
      ServiceInstance changed = InstanceBuilder.of("busy").node("n1").port(i).build();
      simulation.schedule(Duration.ofMillis(i), () -> busy.command(new Command.Register(changed)));
    }
    awaitCurrent(List.of(start("joiner", "n0")), ofSeconds(1));
  }

  @Test
  void a_joiner_does_not_wait_indefinitely_for_an_owner_that_has_crashed() {
    cluster(4).get(3).crash(false);
    simulation.run(ofSeconds(3));
    awaitCurrent(List.of(start("joiner", "n0")), ofSeconds(15));
  }

  @Test
  @Promise("F2")
  void a_suspect_owner_does_not_delay_a_joiner() {
    List<VirtualNode> all = cluster(5);
    all.get(4).pause();
    await(() -> all.get(0).member("n4").filter(Member::suspect).isPresent(), ofSeconds(10));
    VirtualNode joiner = start("joiner", "n0");
    awaitCurrent(List.of(joiner), ofSeconds(1));
    assertThat(joiner.catalog().service("n4").entries()).hasSize(1);
  }

  /**
   * One owner is paused and suspected by the seed. The seed is then paused as well, right after
   * sending its member list to the joiner.
   */
  @Test
  @Promise("F2")
  void a_joiner_is_not_current_while_the_owners_are_starved_of_cpu() {
    List<VirtualNode> owners = cluster(2);
    VirtualNode seed = owners.get(0);
    owners.get(1).pause();
    await(() -> seed.members().stream().anyMatch(Member::suspect), ofSeconds(10));
    VirtualNode joiner = start("joiner", "n0");
    await(() -> joiner.member("n0").isPresent(), ofSeconds(1));
    seed.pause();
    forbidFalseNegatives(List.of(joiner), owners);
    simulation.run(ofSeconds(25));
    assertThat(freshness(joiner).isStale()).isTrue();
    owners.forEach(VirtualNode::resume);
    awaitCurrent(List.of(joiner), ofSeconds(30));
  }

  @Test
  @Promise("F3")
  void a_node_without_a_peer_is_ready_after_ten_seconds_and_current_within_thirty() {
    add("seed");
    VirtualNode node = start("a", "seed");
    simulation.run(ofSeconds(9));
    assertThat(freshness(node).isUnknown()).isTrue();

    simulation.run(ofSeconds(18));
    assertThat(freshness(node).isStale()).isTrue();
    assertThat(node.catalog().service("a").entries()).hasSize(1);
    assertThat(node.catalog().service("seed").isInconclusive()).isTrue();

    await(() -> node.catalog().service("seed").isAbsent(), ofSeconds(3));
  }

  @Test
  @Promise("F3")
  void the_only_seed_has_no_false_negatives_after_a_restart() {
    List<VirtualNode> all = cluster(3);
    all.get(0).crash(true);
    simulation.run(ofSeconds(40));
    start(all.get(0), "n0");

    forbidFalseNegatives(all.subList(0, 1), all);
    awaitCurrent(all, ofSeconds(10));
  }

  @Test
  void a_member_that_reaches_its_seed_late_has_no_false_negatives_while_it_catches_up() {
    VirtualNode seed = add("seed");
    VirtualNode joiner = start("joiner", "seed");
    simulation.run(ofSeconds(20));
    assertThat(freshness(joiner)).matches(Freshness::isStale);
    forbidFalseNegatives(List.of(joiner), List.of(start(seed)));
    awaitCurrent(List.of(joiner), ofMinutes(1));
    assertThat(joiner.catalog().service("seed").entries()).hasSize(1);
  }

  @Test
  @Promise("F2")
  void members_that_start_together_become_current_without_false_negatives() {
    List<VirtualNode> all = List.of(add("a"), add("b"), add("c"));
    all.forEach(node -> start(node, "a", "b", "c"));
    forbidFalseNegatives(all, all);
    awaitCurrent(all, ofSeconds(2));
  }

  @Test
  void members_whose_seed_is_gone_become_a_cluster_at_once() {
    add("gone");
    awaitCurrent(List.of(start("a", "gone"), start("b", "a")), ofSeconds(2));
  }

  @Test
  void a_node_without_seeds_waits_for_its_remembered_peers() {
    List<VirtualNode> cluster = cluster(3);
    VirtualNode first = cluster.get(0);
    first.crash(true);
    simulation.split(List.of(List.of(first), cluster.subList(1, 3)));
    restartRemembering(first, cluster.subList(1, 3));
    forbidFalseNegatives(List.of(first), cluster.subList(1, 3));
    simulation.run(ofSeconds(10));
    simulation.heal();
    awaitCurrent(List.of(first), ofSeconds(15));
  }

  @Test
  void remembered_peers_that_are_gone_do_not_keep_a_node_unknown() {
    VirtualNode node = add("a");
    restartRemembering(node, List.of(add("gone")));
    assertThat(freshness(node).isUnknown()).isTrue();
    awaitCurrent(List.of(node), ofSeconds(35));
  }

  @Test
  void a_cluster_of_one_that_joins_another_is_unknown_until_that_catalog_arrives() {
    VirtualNode owner = start("owner");
    VirtualNode node = start("a");
    node.command(new Command.Join(List.of("owner")));
    assertThat(freshness(node).isUnknown()).isTrue();
    forbidFalseNegatives(List.of(node), List.of(owner));
    awaitCurrent(List.of(node), ofSeconds(1));
  }

  @Test
  void a_join_that_fails_leaves_a_complete_cluster_of_one() {
    VirtualNode node = start("a");
    node.command(new Command.Join(List.of("typo")));
    awaitCurrent(List.of(node), ofSeconds(1));
  }

  // ---- lost peers ----

  @ParameterizedTest
  @CsvSource({
    "2, 1, 1",
    "3, 1, 1",
    "5, 2, 1",
    "4, 2, 16",
    "6, 3, 2",
    "6, 3, 3",
    "12, 4, 9",
    "30, 1, 1",
    "30, 10, 101",
    "30, 14, 1"
  })
  @Promise("F4")
  void each_side_of_a_partition_reports_the_services_of_the_other_absent_only_after_a_minute(
      int size, int isolated, long seed) {
    simulation = new Simulation(seed, SimulationOptions.lan());
    List<VirtualNode> all = cluster(size);
    List<VirtualNode> small = all.subList(size - isolated, size);
    List<VirtualNode> rest = all.subList(0, size - isolated);
    Duration minuteEnds = simulation.now().plus(ofMinutes(1));
    always(all, Freshness::isCurrent);
    eachCatalog(
        all, catalog -> simulation.now().compareTo(minuteEnds) >= 0 || deniesNone(catalog, all));

    simulation.split(List.of(small, rest));
    simulation.run(ofSeconds(90));
    assertThat(small).allMatch(node -> deniesAll(node.catalog(), rest));
    assertThat(rest).allMatch(node -> deniesAll(node.catalog(), small));

    simulation.heal();
    await(new Agreement(simulation)::holds, ofMinutes(3));
  }

  /**
   * Each partition is timed to heal around the moment the minority side first declares a peer dead.
   */
  @ParameterizedTest
  @CsvSource({"3, 1, 5", "4, 1, 27", "7, 3, 6", "12, 4, 8"})
  @Promise("M6")
  void the_larger_side_never_loses_its_own_services_when_a_partition_heals(
      int size, int isolated, int seconds) {
    for (int step = 0; step < 20; step++) {
      simulation = new Simulation(step, SimulationOptions.lan());
      List<VirtualNode> all = cluster(size);
      List<VirtualNode> majority = all.subList(0, size - isolated);
      forbidFalseNegatives(isolated == 1 ? all : majority, majority);
      simulation.split(List.of(majority, all.subList(size - isolated, size)));
      simulation.run(ofSeconds(seconds).plusMillis(100L * step));
      simulation.heal();
      simulation.run(ofSeconds(10));
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "3, 2", "3, 1", "6, 2", "30, 3", "60, 1"})
  @Promise("F4")
  void the_services_of_vanished_hosts_are_unknown_for_a_minute_and_then_absent(
      int size, int survivors) {
    List<VirtualNode> all = cluster(size);
    List<VirtualNode> lost = all.subList(survivors, size);
    always(all, Freshness::isCurrent);
    eachCatalog(all, catalog -> catalog.service("n0").freshness().isCurrent());
    lost.forEach(node -> node.crash(false));

    simulation.run(ofSeconds(59));
    assertThat(deniesNone(all.get(0).catalog(), lost)).isTrue();
    await(() -> deniesAll(all.get(0).catalog(), lost), ofSeconds(31));
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "3, 2", "3, 3", "4, 4", "6, 5", "12, 6", "30, 7"})
  @Promise("F4")
  void a_cluster_blames_a_member_that_is_cut_off_and_that_member_blames_no_peer(
      int size, long seed) {
    simulation = new Simulation(seed, SimulationOptions.lan());
    List<VirtualNode> all = cluster(size);
    List<VirtualNode> alone = all.subList(size - 1, size);
    List<VirtualNode> rest = all.subList(0, size - 1);
    eachCatalog(rest, catalog -> doubts(catalog, alone).allMatch(FreshnessCause.PEER::explains));
    eachCatalog(alone, catalog -> doubts(catalog, rest).noneMatch(FreshnessCause.PEER::explains));

    simulation.split(List.of(alone, rest));
    simulation.run(ofSeconds(55));
    assertThat(all).allMatch(node -> doubts(node.catalog(), all).findAny().isPresent());

    simulation.heal();
    await(new Agreement(simulation)::holds, ofMinutes(3));
  }

  private static Stream<Freshness> doubts(CatalogSnapshot catalog, List<VirtualNode> owners) {
    return owners.stream()
        .map(owner -> catalog.service(owner.name()).freshness())
        .filter(freshness -> !freshness.isCurrent());
  }

  @Test
  @Promise("F4")
  void a_service_is_absent_at_once_if_its_silent_owner_is_forced_to_leave() {
    List<VirtualNode> all = cluster(3);
    all.get(2).crash(false);
    await(() -> all.get(0).catalog().service("n2").isInconclusive(), ofSeconds(20));

    all.get(0).command(new Command.ForceLeave("n2", false));

    assertThat(all.get(0).catalog().service("n2").isAbsent()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 30})
  void a_member_that_only_tcp_reaches_loses_only_the_peer_that_has_failed(int size) {
    List<VirtualNode> all = cluster(size);
    for (VirtualNode peer : all.subList(1, size)) {
      simulation.block(all.get(0), peer, Transport.UDP);
      simulation.block(peer, all.get(0), Transport.UDP);
    }
    simulation.run(ofSeconds(20));
    all.get(2).crash(false);
    await(() -> all.get(0).catalog().service("n2").isAbsent(), ofSeconds(90));
    assertThat(all.get(0).catalog().services())
        .filteredOn(view -> !view.isEmpty())
        .hasSize(size - 1);
  }

  @Test
  @Promise("F4")
  void the_services_of_members_that_crash_or_leave_are_absent_within_seconds() {
    List<VirtualNode> all = cluster(6);
    simulation.run(ofSeconds(10));
    always(all.subList(0, 4), Freshness::isCurrent);

    all.get(4).crash(true);
    all.get(5).command(new Command.Leave());

    await(() -> deniesAll(all.get(0).catalog(), all.subList(4, 6)), ofSeconds(15));
  }

  @Test
  void a_crash_beside_a_partition_does_not_make_the_silent_peers_absent() {
    List<VirtualNode> all = cluster(4);
    simulation.split(List.of(all.subList(0, 2), all.subList(2, 4)));
    all.get(1).crash(true);

    simulation.run(ofSeconds(55));
    assertThat(all.get(0).catalog().service("n3").isInconclusive()).isTrue();
  }

  @Test
  void a_member_that_was_partitioned_finds_its_peers_after_the_heal_without_a_seed() {
    List<VirtualNode> all = cluster(3);
    // Crash the seed node.
    all.get(0).crash(false);
    List<VirtualNode> later = List.of(start("a", "n1"), start("b", "n1"));
    simulation.run(ofSeconds(40));
    simulation.split(List.of(List.of(all.get(2)), List.of(all.get(1), later.get(0), later.get(1))));
    simulation.run(ofMinutes(2));
    simulation.heal();
    await(new Agreement(simulation)::holds, ofSeconds(35));
  }

  @Test
  @Promise("F5")
  void a_member_that_joins_a_sole_survivor_is_current_at_once() {
    List<VirtualNode> all = cluster(3);
    all.subList(1, 3).forEach(node -> node.crash(false));
    simulation.run(ofSeconds(20));

    VirtualNode joiner = start("joiner", "n0");

    awaitCurrent(List.of(joiner), ofSeconds(1));
    assertThat(joiner.catalog().service("n0").entries()).hasSize(1);
  }

  @Test
  @Promise("F2")
  void a_process_that_was_paused_is_stale_until_it_has_caught_up() {
    VirtualNode paused = cluster(3).get(2);
    paused.pause();
    simulation.run(ofSeconds(40));
    VirtualNode newcomer = start("newcomer", "n0");
    simulation.run(ofSeconds(5));
    paused.resume();
    assertThat(freshness(paused).isStale()).isTrue();
    awaitCurrent(List.of(paused), ofSeconds(30));
    assertThat(paused.catalog().service(newcomer.name()).entries()).hasSize(1);
  }

  private List<VirtualNode> cluster(int size) {
    start("n0");
    for (int i = 1; i < size; i++) {
      start("n" + i, "n0");
    }
    await(new Agreement(simulation)::holds, ofMinutes(2));
    return List.copyOf(simulation.nodes());
  }

  private VirtualNode add(String name) {
    return simulation.addNode(name);
  }

  private VirtualNode start(String name, String... seeds) {
    return start(add(name), seeds);
  }

  private static VirtualNode start(VirtualNode node, String... seeds) {
    node.start(List.of(seeds));
    node.command(
        new Command.Register(InstanceBuilder.of(node.name()).port(0).node(node.name()).build()));
    return node;
  }

  private static void restartRemembering(VirtualNode node, List<VirtualNode> peers) {
    start(node);
    List<Peer> former = peers.stream().map(p -> new Peer(p.name(), p.address())).toList();
    node.command(new Command.ExpectCluster(false, new PreviousRun(false, former)));
    node.command(new Command.Rejoin());
  }

  /** Fails the test if a reader ever reports one of the owners' services as nonexistent. */
  private void forbidFalseNegatives(List<VirtualNode> readers, List<VirtualNode> owners) {
    eachCatalog(readers, catalog -> deniesNone(catalog, owners));
  }

  private static boolean deniesNone(CatalogSnapshot catalog, List<VirtualNode> owners) {
    return owners.stream().noneMatch(owner -> catalog.service(owner.name()).isAbsent());
  }

  private static boolean deniesAll(CatalogSnapshot catalog, List<VirtualNode> owners) {
    return owners.stream().allMatch(owner -> catalog.service(owner.name()).isAbsent());
  }

  private void always(List<VirtualNode> readers, Predicate<Freshness> expected) {
    eachCatalog(readers, catalog -> expected.test(catalog.freshness()));
  }

  private void eachCatalog(List<VirtualNode> readers, Predicate<CatalogSnapshot> expected) {
    simulation.watch(
        new Checker() {
          @Override
          public void onSettled(VirtualNode node) {
            if (readers.contains(node) && !expected.test(node.catalog())) {
              int services = node.catalog().services().size();
              throw simulation.broken(node, "shows " + services + " services, " + freshness(node));
            }
          }
        });
  }

  private void awaitCurrent(List<VirtualNode> nodes, Duration bound) {
    await(() -> nodes.stream().allMatch(node -> freshness(node).isCurrent()), bound);
  }

  private void await(BooleanSupplier condition, Duration bound) {
    assertThat(simulation.runUntil(condition, bound)).as("within %s", bound).isTrue();
  }

  private static Freshness freshness(VirtualNode node) {
    return node.catalog().freshness();
  }
}
