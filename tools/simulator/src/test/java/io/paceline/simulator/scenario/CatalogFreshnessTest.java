package io.paceline.simulator.scenario;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Transport;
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
      ServiceInstance changed = ServiceInstance.builder("busy").node("n1").port(i).build();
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
    simulation.run(ofSeconds(40));
    assertThat(freshness(joiner).isStale()).isTrue();
    owners.forEach(VirtualNode::resume);
    awaitCurrent(List.of(joiner), ofSeconds(30));
  }

  @Test
  void a_node_serves_what_it_has_and_has_no_false_negatives_while_no_seed_answers() {
    simulation.addNode("seed");
    VirtualNode node = start("a", "seed");
    simulation.run(ofMinutes(10));
    assertThat(freshness(node).isStale()).isTrue();
    assertThat(node.catalog().service("a").entries()).hasSize(1);
    assertThat(node.catalog().service("seed").isUnknown()).isTrue();
  }

  @Test
  void a_member_that_reaches_its_seed_late_has_no_false_negatives_while_it_catches_up() {
    VirtualNode seed = add("seed");
    VirtualNode joiner = start("joiner", "seed");
    simulation.run(ofMinutes(1));
    assertThat(freshness(joiner)).matches(Freshness::isStale);
    forbidFalseNegatives(List.of(joiner), List.of(start(seed)));
    awaitCurrent(List.of(joiner), ofMinutes(1));
    assertThat(joiner.catalog().service("seed").entries()).hasSize(1);
  }

  @Test
  @Promise("F2")
  void members_that_start_together_complete_each_other() {
    List<VirtualNode> all = List.of(add("a"), add("b"), add("c"));
    all.forEach(node -> start(node, "a", "b", "c"));
    forbidFalseNegatives(all, all);
    awaitCurrent(all, ofSeconds(2));
  }

  @Test
  @Promise("F3")
  void joining_through_a_member_that_has_not_found_its_cluster_proves_nothing() {
    List<VirtualNode> cluster = cluster(3);
    List<VirtualNode> late = List.of(add("a"), add("b"));
    simulation.split(List.of(cluster, late));
    start(late.get(0), "n0");
    start(late.get(1), "a");
    forbidFalseNegatives(late, cluster);
    simulation.run(ofSeconds(15));
    simulation.heal();
    awaitCurrent(late, ofSeconds(30));
  }

  @Test
  void members_whose_seed_is_gone_become_a_cluster_after_a_while() {
    add("gone");
    awaitCurrent(List.of(start("a", "gone"), start("b", "a")), ofSeconds(40));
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
  void a_side_without_the_majority_has_no_false_negatives_during_a_partition_or_after_it(
      int size, int isolated, long seed) {
    simulation = new Simulation(seed, SimulationOptions.lan());
    List<VirtualNode> all = cluster(size);
    List<VirtualNode> small = all.subList(size - isolated, size);
    List<VirtualNode> rest = all.subList(0, size - isolated);
    boolean even = small.size() == rest.size();
    forbidFalseNegatives(even ? all : small, all);
    simulation.split(List.of(small, rest));
    simulation.run(ofSeconds(90));
    assertThat(small).allMatch(node -> freshness(node).isStale());
    assertThat(rest).allMatch(node -> freshness(node).isCurrent() != even);
    simulation.heal();
    await(new Agreement(simulation)::holds, ofMinutes(3));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 12})
  @Promise("F4")
  void a_member_that_hears_no_peer_is_stale_long_before_it_declares_one_dead(int size) {
    List<VirtualNode> all = cluster(size);
    simulation.split(List.of(all.subList(0, 1), all.subList(1, size)));
    await(() -> freshness(all.get(0)).isStale(), ofSeconds(12));
  }

  /**
   * Each partition is timed to heal around the moment the minority side first declares a peer dead.
   */
  @ParameterizedTest
  @CsvSource({"3, 1, 5", "4, 1, 27", "7, 3, 6", "12, 4, 8"})
  @Promise("M6")
  void the_majority_never_loses_its_own_services_when_a_partition_heals(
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
  @CsvSource({"2, 1", "3, 1", "5, 2"})
  @Promise("F4")
  void the_services_of_a_crashed_minority_or_only_peer_are_absent(int size, int crashed) {
    List<VirtualNode> all = cluster(size);
    always(all, Freshness::isCurrent);
    all.subList(size - crashed, size).forEach(node -> node.crash(false));
    await(() -> all.get(0).catalog().service("n" + (size - 1)).isAbsent(), ofSeconds(40));
  }

  @Test
  @Promise("F4")
  void a_short_pause_of_one_peer_while_the_other_is_declared_dead_is_no_isolation() {
    List<VirtualNode> all = cluster(3);
    always(all.subList(0, 1), Freshness::isCurrent);
    all.get(2).crash(false);
    await(() -> all.get(0).member("n2").filter(Member::suspect).isPresent(), ofSeconds(10));
    simulation.run(Duration.ofMillis(1_200));
    all.get(1).pause();
    simulation.run(Duration.ofMillis(2_900));
    all.get(1).resume();
    simulation.run(ofSeconds(10));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 30})
  void a_crash_is_no_isolation_where_only_tcp_gets_through(int size) {
    List<VirtualNode> all = cluster(size);
    for (VirtualNode peer : all.subList(1, size)) {
      simulation.block(all.get(0), peer, Transport.UDP);
      simulation.block(peer, all.get(0), Transport.UDP);
    }
    simulation.run(ofSeconds(20));
    all.get(2).crash(false);
    await(() -> all.get(0).catalog().service("n2").isAbsent(), ofSeconds(60));
  }

  @Test
  void peers_that_crash_one_after_another_or_leave_are_no_isolation() {
    List<VirtualNode> all = cluster(6);
    always(all.subList(0, 1), Freshness::isCurrent);
    all.subList(3, 6).forEach(node -> node.command(new Command.Leave()));
    for (VirtualNode peer : all.subList(1, 3)) {
      simulation.run(ofSeconds(40));
      peer.crash(false);
    }
    await(() -> all.get(0).catalog().services().size() == 1, ofSeconds(40));
  }

  @Test
  @Promise("F6")
  void the_survivors_of_a_mass_failure_accept_it_after_five_minutes() {
    List<VirtualNode> all = cluster(6);
    all.subList(2, 6).forEach(node -> node.crash(false));
    simulation.run(ofMinutes(4));
    assertThat(all.get(0).catalog().service("n5").isUnknown()).isTrue();
    awaitCurrent(all.subList(0, 2), ofMinutes(2));
  }

  @Test
  void a_member_that_hears_no_peer_stays_stale_until_they_are_forced_to_leave() {
    List<VirtualNode> all = cluster(3);
    all.subList(1, 3).forEach(node -> node.crash(false));
    simulation.run(ofMinutes(20));
    assertThat(freshness(all.get(0)).isStale()).isTrue();
    all.get(0).command(new Command.ForceLeave("n1", false));
    all.get(0).command(new Command.ForceLeave("n2", false));
    assertThat(all.get(0).catalog().service("n1").isAbsent()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "6, 2", "40, 1"})
  @Promise("F6")
  void the_survivors_of_a_mass_failure_accept_it_soon_if_the_hosts_refuse_connections(
      int size, int survivors) {
    List<VirtualNode> all = cluster(size);
    all.subList(survivors, size).forEach(node -> node.crash(true));
    VirtualNode survivor = all.get(0);
    await(() -> survivor.catalog().services().size() == survivors, ofMinutes(6));
    awaitCurrent(all.subList(0, survivors), ofSeconds(8));
  }

  @Test
  @Promise("F5")
  void a_member_that_missed_a_death_while_it_was_isolated_does_not_vouch_for_that_owner() {
    List<VirtualNode> all = cluster(20);
    VirtualNode isolated = all.get(1);
    simulation.split(
        List.of(List.of(isolated), all.stream().filter(node -> node != isolated).toList()));
    all.get(2).crash(false);
    simulation.run(ofSeconds(15));
    eachCatalog(
        List.of(isolated),
        catalog ->
            catalog.service("n2").isEmpty() || !catalog.service("n2").freshness().isCurrent());
    simulation.heal();
    await(() -> isolated.catalog().service("n2").isAbsent(), ofSeconds(60));
  }

  @Test
  @Promise("F4")
  void an_isolated_member_stays_stale_when_all_but_one_of_its_peers_have_left() {
    List<VirtualNode> all = cluster(3);
    List<VirtualNode> isolated = all.subList(0, 1);
    forbidFalseNegatives(isolated, all.subList(1, 2));
    simulation.split(List.of(isolated, all.subList(1, 3)));
    all.get(2).command(new Command.Leave());
    simulation.run(ofSeconds(40));
    all.get(0).command(new Command.ForceLeave("n2", false));
    simulation.run(ofSeconds(20));
    assertThat(freshness(all.get(0)).isStale()).isTrue();
    simulation.heal();
    awaitCurrent(isolated, ofSeconds(10));
  }

  @Test
  void a_crash_beside_a_partition_does_not_make_the_silent_peers_absent() {
    List<VirtualNode> all = cluster(4);
    simulation.split(List.of(all.subList(0, 2), all.subList(2, 4)));
    all.get(1).crash(true);
    simulation.run(ofMinutes(2));
    assertThat(all.get(0).catalog().service("n3").isUnknown()).isTrue();
  }

  @Test
  void a_member_that_was_partitioned_is_current_soon_after_the_heal_without_a_seed() {
    List<VirtualNode> all = cluster(3);
    // Crash the seed node.
    all.get(0).crash(false);
    List<VirtualNode> later = List.of(start("a", "n1"), start("b", "n1"));
    simulation.run(ofSeconds(40));
    simulation.split(List.of(List.of(all.get(2)), List.of(all.get(1), later.get(0), later.get(1))));
    simulation.run(ofMinutes(2));
    simulation.heal();
    awaitCurrent(List.of(all.get(2)), ofSeconds(10));
  }

  @Test
  @Promise("F4")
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
        new Command.Register(
            ServiceInstance.builder(node.name()).port(0).node(node.name()).build()));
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
    eachCatalog(
        readers,
        catalog -> owners.stream().noneMatch(owner -> catalog.service(owner.name()).isAbsent()));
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
