package io.paceline.simulator.wan;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.engine.Command;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.NoFalseFailures;
import io.paceline.testing.Promise;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.WanEngine;
import io.paceline.wan.engine.WanStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies the guarantees in docs/reference/datacenters.md using virtual time. */
final class LinkedPoolsTest {
  private static final Site EAST = new Site("east", 0);
  private static final Site WEST = new Site("west", 40);
  private static final Site FAR = new Site("far", 100);

  private final Simulation simulation = new Simulation(1, SimulationOptions.lan());
  private final Federation federation = new Federation(simulation);

  @Test
  void one_join_address_on_any_candidate_links_the_gateways_of_all_pools() {
    pool(WEST, config -> config);
    WanMember noGateway = members(WEST, false).get(0);
    pool(EAST, config -> config);
    WanMember joiner = members(EAST, false).get(0);
    federation.reconfigure(joiner, config -> config.join(List.of(noGateway.host)));
    pool(FAR, joining(WEST));

    assertThat(plain(EAST).datacenters())
        .extracting(RemoteDatacenter::name)
        .containsExactly("west", "far");
    assertThat(view(FAR).via()).isEmpty();
    assertThat(view(WEST).roundTrip().toMillis()).isEqualTo(80);
    assertThat(view(WEST).members()).isEqualTo(6);
    assertThat(view(WEST).gateways()).hasSize(2).doesNotContain(noGateway.name);
    assertThat(noGateway.status().links())
        .extracting(WanStatus.Link::datacenter)
        .containsExactly("west");
  }

  @Test
  @Promise({"W2", "X1"})
  void only_exported_instances_cross() {
    pool(WEST, config -> config.exports(List.of("WEB", "api-*", "tag:public")));
    pool(EAST, joining(WEST));
    List.of("web", "web2", "api-1", "private")
        .forEach(name -> register(ServiceInstance.builder(name).port(0)));
    register(ServiceInstance.builder("db").port(0).id("db1").tags("public"));
    register(ServiceInstance.builder("db").port(0).id("db2").tags(WanConfig.EXPORT_TAG));
    register(ServiceInstance.builder("db").port(0).id("db3"));
    run(1);

    assertThat(imported()).containsExactly("api-1", "db1", "db2", "web");
    assertThat(view(WEST).catalog().nodes())
        .extracting(NodeEntry::datacenter)
        .containsExactly("west");
  }

  @Test
  void an_export_for_a_named_datacenter_is_shown_only_there_also_through_transit() {
    pool(WEST, config -> config.exports(List.of("web@EAST", "db@far")));
    register(web("a"));
    register(ServiceInstance.builder("db").port(0));
    pool(EAST, joining(WEST));
    federation.network.cut(FAR::has, WEST::has);
    pool(FAR, joining(EAST));

    RemoteDatacenter throughEast = plain(FAR).view(WEST).orElseThrow();
    assertThat(throughEast.via()).containsExactly("east");
    assertThat(Federation.instances(throughEast.catalog()).map(ServiceInstance::id))
        .containsExactly("db");
    assertThat(throughEast.catalog().service("web").isAbsent()).isTrue();
    assertThat(imported()).containsExactly("a");
  }

  @Test
  void a_change_arrives_within_half_a_second_and_an_idle_link_is_cheap() {
    link();
    register(web("b"));
    simulation.run(Duration.ofMillis(540));
    assertThat(imported()).containsExactly("a", "b");

    long before = federation.network.bytesBetweenSites;
    run(60);
    assertThat((federation.network.bytesBetweenSites - before) / 60).isBetween(100L, 1_000L);
  }

  @Test
  void the_instances_of_a_crashed_member_leave_other_datacenters_before_it_is_declared_dead() {
    link();
    WanMember victim = federation.members(WEST).get(4);
    federation.node(victim).command(new Command.Register(web("b").node(victim.name).build()));
    run(3);
    assertThat(imported()).containsExactlyInAnyOrder("a", "b");

    federation.crash(victim, true);
    simulation.run(Duration.ofMillis(600));
    assertThat(imported()).containsExactly("a");
    assertThat(federation.node(plain(WEST)).member(victim.name).orElseThrow().suspect()).isTrue();
  }

  @Test
  @Promise("X2")
  void changes_are_at_most_three_seconds_late_when_a_gateway_dies() {
    link();
    requireImported("a");
    for (int i = 0; i < 8; i++) {
      WanMember gateway = members(i < 4 ? EAST : WEST, true).get(i % 2);
      boolean hostAnswers = i % 4 < 2;
      federation.crash(gateway, hostAnswers);
      register(web("new" + i));
      if (!hostAnswers) {
        simulation.runUntil(
            () -> !plain(gateway.site).status().gateways().contains(gateway.name),
            Duration.ofMinutes(1));
      }
      run(3);
      assertThat(imported()).contains("new" + i);
      run(15);
      assertThat(members(gateway.site, true)).hasSize(2);
      federation.start(gateway);
      run(10);
    }
  }

  @Test
  @Promise("X5")
  void a_partition_keeps_stale_instances_and_the_heal_brings_the_changes() {
    link();
    simulation.watch(new NoFalseFailures(simulation));
    federation.network.cut(EAST::has, WEST::has);
    federation.node(plain(WEST)).command(new Command.Deregister("a"));
    register(web("b"));
    run(600);
    assertThat(imported()).containsExactly("a");
    assertThat(view(WEST).freshness().isStale()).isTrue();
    assertThat(plain(EAST).status().lag().get("west")).isGreaterThan(Duration.ofSeconds(599));

    federation.network.heal();
    run(5);
    assertThat(imported()).containsExactly("b");
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void a_member_that_starts_during_a_partition_gets_the_copy_until_the_gateways_stale_time_ends() {
    pool(WEST, config -> config);
    register(web("a"));
    pool(
        EAST,
        config ->
            joining(WEST).apply(config).staleTime(Duration.ofSeconds(30)).imports(List.of("*")));
    federation.network.cut(EAST::has, WEST::has);
    run(10);
    federation.crash(plain(EAST), true);
    federation.start(plain(EAST));

    run(16);
    assertThat(imported()).containsExactly("a");
    run(4);
    assertThat(plain(EAST).datacenters()).allMatch(each -> each.catalog().nodes().isEmpty());
    run(10);
    assertThat(view(WEST).freshness().isUnknown()).isTrue();
  }

  @Test
  @Promise("X5")
  void after_the_stale_time_only_the_names_that_a_datacenter_exported_are_unknown() {
    pool(WEST, config -> config);
    register(web("a"));
    pool(EAST, config -> joining(WEST).apply(config).staleTime(Duration.ofSeconds(10)));
    federation.network.cut(EAST::has, WEST::has);
    run(30);
    federation.crash(plain(EAST), true);
    federation.start(plain(EAST));
    run(5);

    assertThat(view(WEST).freshness().reason())
        .isEqualTo(
            "datacenter west is unreachable; if it is gone, remove it from --wan-datacenters");
    assertThat(view(WEST).catalog().service("web").isUnknown()).isTrue();
    assertThat(view(WEST).mayHave("web")).isTrue();
    assertThat(view(WEST).mayHave("typo")).isFalse();
    assertThat(view(WEST).catalog().service("typo").isUnknown()).isTrue();
  }

  @Test
  @Promise("X4")
  void a_pool_that_restarts_during_a_partition_is_stale_only_for_the_names_that_it_has_stored() {
    link();
    run(3);
    federation.members(WEST).forEach(member -> federation.crash(member, false));
    restart(EAST, true);
    assertThat(view(WEST).mayHave("typo")).isFalse();
    assertThat(view(WEST).mayHave("web")).isTrue();

    plain(EAST).stored = List.of();
    federation.crash(plain(EAST), true);
    federation.start(plain(EAST), List.of(members(EAST, true).get(0).name));
    run(5);
    assertThat(view(WEST).mayHave("typo")).as("at a new member").isFalse();
    assertThat(view(WEST).catalog().service("web").isUnknown()).isTrue();

    federation.members(WEST).forEach(federation::start);
    register(web("b"));
    run(15);
    assertThat(imported()).containsExactly("b");
  }

  @Test
  void a_pool_that_restarts_has_no_false_negatives_whichever_side_has_the_join_address() {
    link();
    federation
        .node(plain(EAST))
        .command(new Command.Register(web("e").node(plain(EAST).name).build()));
    for (Site site : List.of(EAST, WEST)) {
      Site other = site.equals(EAST) ? WEST : EAST;
      federation.members(site).forEach(member -> federation.crash(member, true));
      run(3);
      federation.members(site).forEach(federation::start);
      federation
          .node(plain(site))
          .command(new Command.Register(web("new").node(plain(site).name).build()));
      for (int step = 0; step < 2_000; step++) {
        simulation.run(Duration.ofMillis(10));
        if (plain(site).status().gateways().size() > 0) {
          assertThat(plain(site).view(other).orElseThrow().catalog().service("web").isAbsent())
              .isFalse();
        }
      }
      assertThat(plain(site).view(other).orElseThrow().freshness().isCurrent()).isTrue();
    }
  }

  @Test
  void a_member_that_never_had_a_query_knows_the_exported_names_when_its_gateways_are_lost() {
    link();
    federation.reconfigure(plain(EAST), config -> config.imports(List.of()));
    run(5);
    federation.network.cutLinksOf(plain(EAST));
    run(6);

    assertThat(view(WEST).mayHave("typo")).isFalse();
    assertThat(view(WEST).mayHave("web")).isTrue();
  }

  @Test
  void a_member_that_reaches_no_gateway_after_its_start_goes_by_what_it_has_stored() {
    link();
    run(3);
    federation.network.cutLinksOf(plain(EAST));
    federation.crash(plain(EAST), true);
    federation.start(plain(EAST));
    run(5);
    assertThat(view(WEST).mayHave("typo")).isTrue();

    run(16);
    assertThat(view(WEST).mayHave("typo")).isFalse();
    assertThat(view(WEST).mayHave("web")).isTrue();
  }

  @Test
  @Promise("F6")
  void a_join_address_that_never_responds_is_awaited_for_ten_seconds_only() {
    String silent = federation.addPool(WEST, 2).get(0).host;
    pool(EAST, config -> config.join(List.of(silent)));
    assertThat(view(WEST).mayHave("typo")).isTrue();

    run(5);
    assertThat(view(WEST).mayHave("typo")).isFalse();
    assertThat(members(EAST, true).get(0).status().problems())
        .anyMatch(problem -> problem.contains("could not link"));
  }

  @Test
  @Promise("X1")
  void a_third_datacenter_carries_services_around_a_cut() {
    link();
    pool(FAR, joining(WEST));
    federation.network.cut(EAST::has, WEST::has);
    register(web("b"));
    run(7);

    assertThat(imported()).containsExactly("a", "b");
    assertThat(view(WEST).via()).containsExactly("far");
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void members_take_the_failover_order_of_their_gateway() {
    pool(WEST, config -> config);
    pool(FAR, joining(WEST));
    pool(EAST, config -> joining(WEST).apply(config).failoverOrder(List.of("FAR")));

    assertThat(plain(EAST).datacenters())
        .extracting(RemoteDatacenter::name)
        .containsExactly("far", "west");
    assertThat(view(FAR).allowsFailover()).isTrue();
    assertThat(view(WEST).allowsFailover()).isFalse();
  }

  @Test
  void a_gateway_that_has_lost_its_pool_is_not_used() {
    link();
    requireImported("a");
    for (WanMember gateway : members(WEST, true)) {
      cutFromItsPool(gateway);
      run(120);
      assertThat(imported()).containsExactly("a");
      simulation.heal();
      run(60);
    }
  }

  @Test
  void a_sole_gateway_that_restarts_without_seeds_removes_nothing() {
    restartWithoutPool();
    requireImported("a");
    run(20);
    assertThat(view(WEST).freshness().isStale()).isTrue();

    simulation.heal();
    WanMember gateway = members(WEST, true).get(0);
    federation.node(gateway).command(new Command.Join(List.of(plain(WEST).name)));
    register(web("b"));
    run(5);
    assertThat(imported()).containsExactly("a", "b");
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void a_gateway_that_stays_alone_for_a_minute_is_its_whole_datacenter() {
    restartWithoutPool();
    run(62);

    assertThat(imported()).isEmpty();
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("X6")
  void a_gateway_that_has_lost_its_source_is_avoided() {
    link();
    for (WanMember gateway : members(WEST, true)) {
      ageSource(List.of(gateway), Duration.ofMinutes(1));
      assertThat(view(WEST).freshness().isCurrent()).isTrue();
      ageSource(List.of(gateway), Duration.ZERO);
    }
  }

  @Test
  void a_datacenter_that_has_lost_its_source_is_stale_and_then_expires() {
    link();
    register(web("b"));
    run(1);
    ageSource(members(WEST, true), Duration.ofMinutes(1));
    assertThat(imported()).containsExactly("a", "b");
    assertThat(view(WEST).freshness().isStale()).isTrue();
    assertThat(plain(EAST).status().lag().get("west")).isGreaterThan(Duration.ofMinutes(1));

    run(14 * 60 + 5);
    assertThat(imported()).isEmpty();
    assertThat(view(WEST).freshness().isUnknown()).isTrue();

    ageSource(members(WEST, true), Duration.ZERO);
    assertThat(imported()).containsExactly("a", "b");
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("X6")
  void a_name_from_the_time_of_a_partition_arrives_with_the_heal_although_its_source_is_stale() {
    link();
    federation.network.cut(EAST::has, WEST::has);
    register(ServiceInstance.builder("db").id("new").port(1).tags(List.of(WanConfig.EXPORT_TAG)));
    run(20);
    ageSource(members(WEST, true), Duration.ofSeconds(1));

    federation.network.heal();
    run(10);
    assertThat(imported()).containsExactlyInAnyOrder("a", "new");
    assertThat(view(WEST).freshness().isStale()).isTrue();
  }

  @Test
  @Promise("X6")
  void a_service_that_alone_is_not_current_is_marked_and_not_absent() {
    link();
    changeSource(
        members(WEST, true),
        (copy, now) -> {
          copy.freshness("web", Cause.UNAVAILABLE.unknown("imports"));
          copy.freshness("private", Cause.UNAVAILABLE.unknown("imports"));
        });
    assertThat(imported()).containsExactly("a");
    assertThat(view(WEST).catalog().service("web").freshness().isCurrent()).isFalse();
    assertThat(view(WEST).catalog().service("private").isAbsent()).isTrue();
    assertThat(view(WEST).catalog().freshness().isCurrent()).isTrue();

    changeSource(members(WEST, true), (copy, now) -> copy.replace("web", List.of()));
    assertThat(view(WEST).catalog().service("web").isAbsent()).isTrue();

    changeSource(
        members(WEST, true),
        (copy, now) -> {
          copy.replace("web", List.of());
          copy.freshness("web", Cause.UNAVAILABLE.partial(now, "returned"));
        });
    assertThat(view(WEST).catalog().service("web").isUnknown()).isTrue();
  }

  @Test
  void a_service_that_alone_has_lost_its_source_is_stale_and_then_expires() {
    link();
    changeSource(
        members(WEST, true),
        (copy, now) -> copy.freshness("web", Cause.UNAVAILABLE.stale(now, "cut")));
    run(5);
    assertThat(view(WEST).catalog().service("web").entries())
        .singleElement()
        .matches(ServiceEntry::isStale);

    run(15 * 60);
    assertThat(view(WEST).catalog().service("web").isUnknown()).isTrue();
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("X6")
  void gateways_at_a_limit_export_what_they_have_beyond_the_stale_time() {
    link();
    requireImported("a");
    changeSource(
        members(WEST, true),
        (copy, now) -> copy.freshness(Cause.UNAVAILABLE.partial(now, "limit")));
    run(16 * 60);

    assertThat(view(WEST).catalog().service("web").entries())
        .singleElement()
        .matches(entry -> !entry.isStale());
    assertThat(view(WEST).catalog().service("other").isUnknown()).isTrue();
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void a_sole_survivor_is_linked_and_exports_its_own_instances_beyond_the_stale_time() {
    link();
    WanMember survivor = members(WEST, false).get(0);
    federation.members(WEST).stream()
        .filter(member -> !member.equals(survivor))
        .forEach(member -> federation.crash(member, false));
    federation.node(survivor).command(new Command.Register(web("own").node(survivor.name).build()));
    run(45);
    assertThat(federation.node(survivor).catalog().freshness().isStale()).isTrue();
    assertThat(view(WEST).freshness().isCurrent()).isTrue();

    for (int seconds : new int[] {60, 15 * 60}) {
      run(seconds);
      assertThat(imported()).containsExactly("own");
      assertThat(view(WEST).catalog().service("web").freshness().isPartial()).isTrue();
    }
  }

  @Test
  @Promise("X7")
  void two_pools_with_one_name_refuse_each_other_directly_and_through_a_third() {
    link();
    Site direct = new Site("west", 41);
    Site indirect = new Site("west", 1);
    pool(direct, joining(WEST));
    pool(indirect, joining(EAST));

    for (Site site : List.of(WEST, direct, EAST, indirect)) {
      assertThat(
              members(site, true).stream().flatMap(gateway -> gateway.status().problems().stream()))
          .as("%s", site)
          .anyMatch(
              problem -> problem.contains("two separate pools have the datacenter name \"west\""));
    }
    assertThat(plain(direct).datacenters()).noneMatch(each -> each.freshness().isCurrent());
    assertThat(plain(indirect).datacenters()).noneMatch(each -> each.freshness().isCurrent());
    assertThat(imported()).containsExactly("a");
  }

  @Test
  @Promise("X7")
  void a_second_pool_gets_the_name_of_one_that_is_partitioned_only_after_the_stale_time() {
    pool(WEST, config -> config);
    register(web("a"));
    pool(EAST, config -> joining(WEST).apply(config).staleTime(Duration.ofMinutes(1)));
    Site twin = new Site("west", 1);
    pool(twin, joining(EAST));
    run(35);

    federation.network.cut(WEST::has, member -> true);
    run(20);
    assertThat(imported()).containsExactly("a");
    restart(EAST, true);
    assertThat(view(WEST).freshness().isCurrent()).as("after a restart").isFalse();

    federation.network.heal();
    run(40);
    assertThat(imported()).containsExactly("a");
    federation.network.cut(WEST::has, member -> true);
    run(80);
    assertThat(view(WEST).freshness().isCurrent()).as("after the stale time").isTrue();
    assertThat(view(WEST).gateways()).contains(members(twin, true).get(0).name);
  }

  @Test
  @Promise("X7")
  void a_pool_that_is_rebuilt_from_nothing_gets_its_name_after_the_stale_time() {
    pool(EAST, config -> config.staleTime(Duration.ofSeconds(30)));
    pool(WEST, joining(EAST));
    federation.members(WEST).forEach(member -> federation.crash(member, false));
    pool(new Site("west", 41), joining(EAST));
    assertThat(view(WEST).freshness().isStale()).isTrue();

    run(30);
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void a_pool_keeps_its_name_when_all_members_restart_without_their_data() {
    link();
    restart(WEST, false);

    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  void new_gateways_link_again_when_the_old_ones_were_the_join_addresses() {
    link();
    members(WEST, true).forEach(gateway -> federation.crash(gateway, false));
    register(web("b"));
    run(40);

    assertThat(imported()).containsExactly("a", "b");
  }

  @Test
  void a_restarted_pool_dials_the_gateways_that_it_has_stored() {
    link();
    // Crash the gateway that "east" uses as its join address.
    federation.crash(members(WEST, true).get(0), false);
    run(20);
    federation.network.blockDialling(WEST::has);
    restart(EAST, true);

    assertThat(imported()).containsExactly("a");
  }

  @Test
  void members_tell_restarted_gateways_of_the_datacenters() {
    link();
    // Crash the gateway that "east" uses as its join address.
    federation.crash(members(WEST, true).get(0), false);
    run(20);
    federation.network.blockDialling(WEST::has);
    List<WanMember> gateways = members(EAST, true);
    gateways.forEach(gateway -> federation.crash(gateway, true));
    gateways.forEach(gateway -> gateway.stored = List.of());
    gateways.forEach(federation::start);
    register(web("b"));
    run(15);

    assertThat(imported()).containsExactly("a", "b");
  }

  @Test
  @Promise("X8")
  void a_datacenter_is_dropped_when_the_last_candidate_drops_it_and_added_with_the_first() {
    link();
    for (WanMember candidate : federation.members(EAST).subList(0, 4)) {
      assertThat(imported()).containsExactly("a");
      federation.reconfigure(candidate, listing(EAST));
      run(3);
    }
    assertLinked(EAST);
    assertThat(plain(WEST).view(EAST).orElseThrow().freshness().isStale()).isTrue();

    federation.reconfigure(members(EAST, false).get(0), listing(WEST));
    run(5);
    assertThat(imported()).containsExactly("a");
  }

  @Test
  @Promise("X8")
  void an_unlisted_datacenter_is_refused_and_gets_nothing_through_a_third() {
    link();
    pool(FAR, joining(WEST));
    federation.members(WEST).forEach(member -> federation.reconfigure(member, listing(FAR)));
    run(70);

    assertLinked(WEST, FAR);
    assertThat(view(WEST).via()).containsExactly("far");
    assertThat(view(WEST).freshness().isStale()).isTrue();
    assertThat(view(WEST).directory()).isEmpty();
    assertThat(imported()).isEmpty();
    assertThat(members(WEST, true)).flatMap(gateway -> gateway.status().problems()).isEmpty();
    assertThat(members(EAST, true))
        .flatMap(gateway -> gateway.status().problems())
        .anyMatch(problem -> problem.contains("west does not list east in --wan-datacenters"));

    federation.reconfigure(members(WEST, false).get(0), listing(EAST, FAR));
    run(5);
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
    assertThat(imported()).containsExactly("a");
  }

  @Test
  void a_route_that_arrived_before_its_datacenter_was_listed_is_used() {
    pool(WEST, config -> config);
    register(web("a"));
    pool(FAR, joining(WEST));
    federation.network.cut(EAST::has, WEST::has);
    pool(EAST, config -> listing(FAR).apply(joining(FAR).apply(config)));

    federation.reconfigure(members(EAST, false).get(0), listing(FAR, WEST));
    run(3);
    assertThat(imported()).containsExactly("a");
  }

  @Test
  void listing_a_datacenter_that_does_not_exist_yet_makes_no_name_unknown() {
    pool(EAST, listing(EAST));
    run(15);
    federation.watch(
        new WanChecker() {
          @Override
          public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
            assertThat(member.datacenters()).noneMatch(each -> each.mayHave("typo"));
          }
        });

    federation.reconfigure(members(EAST, true).get(0), listing(WEST));
    run(5);
    assertThat(view(WEST).freshness().isUnknown()).isTrue();
  }

  @Test
  void the_leave_of_all_candidates_unlinks_nothing() {
    link();
    requireImported("a");

    federation
        .members(EAST)
        .subList(0, 4)
        .forEach(member -> federation.node(member).command(new Command.Leave()));
    run(30);
    assertThat(view(WEST).freshness().isStale()).isTrue();
  }

  @Test
  @Promise("X4")
  void the_directory_has_the_tags_of_the_exported_instances_without_any_import() {
    pool(WEST, config -> config.exports(List.of("tag:public")));
    pool(EAST, joining(WEST));
    register(web("a").tags("public", "v1"));
    register(web("b").tags("public", "v2"));
    register(web("c").tags("secret"));
    run(1);

    RemoteDatacenter west = members(EAST, false).get(0).view(WEST).orElseThrow();
    assertThat(west.directory()).isEqualTo(Map.of("web", List.of("public", "v1", "v2")));
    assertThat(west.directoryFreshness().isCurrent()).isTrue();
    assertThat(west.catalog().services()).isEmpty();
  }

  @Test
  void an_idle_member_wakes_up_only_for_its_heartbeats() {
    link();
    run(60);
    long before = plain(EAST).wakeUps;

    run(60);
    assertThat(plain(EAST).wakeUps - before).isBetween(29L, 31L);
  }

  @Test
  @Promise("X1")
  void thousands_of_instances_cross_a_poor_link_once_and_do_not_hold_up_another_service() {
    Site overseas = new Site("west", 200);
    federation.network.degrade(1_000_000, 0.02);
    pool(overseas, config -> config.exports(List.of("*")));
    pool(EAST, joining(overseas));
    run(10);
    federation.watch(
        new WanChecker() {
          @Override
          public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
            assertThat(view(WEST).freshness().isCurrent()).isTrue();
            assertThat(view(WEST).roundTrip().toMillis()).isBetween(400L, 450L);
          }
        });
    NodeEntry node = NodeEntry.builder("node", "10.0.0.1", "west").build();
    List<ServiceEntry> many =
        IntStream.range(0, 3_000)
            .mapToObj(
                i -> ServiceEntry.of(web("i" + i).meta(Map.of("m", "x".repeat(400))).build(), node))
            .toList();

    changeSource(members(overseas, true), (copy, now) -> many.forEach(copy::put));
    changeSource(
        members(overseas, true),
        (copy, now) -> {
          many.forEach(copy::put);
          copy.put(ServiceEntry.of(ServiceInstance.builder("db").port(0).build(), node));
        });
    run(2);
    assertThat(imported()).containsExactly("db");
    assertThat(view(WEST).catalog().service("web").freshness()).isEqualTo(WanEngine.PENDING);

    run(60);
    assertThat(imported()).hasSize(3_001);
    assertThat(members(EAST, true)).allMatch(gateway -> gateway.bytesReceived < 2 * 3_000 * 400);
  }

  @Test
  @Promise("X2")
  void another_candidate_serves_while_the_elected_gateways_cannot_link() {
    link();
    List<WanMember> elected = members(WEST, true);
    Runnable repair = federation.network.cut(elected::contains, EAST::has);
    register(web("b"));
    run(70);
    assertThat(imported()).containsExactly("a", "b");
    assertThat(plain(WEST).view(EAST).orElseThrow().freshness().isCurrent()).isTrue();
    assertThat(members(WEST, true)).hasSize(3);

    requireImported("a");
    repair.run();
    run(30);
    assertThat(members(WEST, true)).isEqualTo(elected);
    assertThat(view(WEST).freshness().isCurrent()).isTrue();
  }

  @Test
  @Promise("X2")
  void the_heal_of_a_whole_datacenter_adds_no_gateway() {
    link();
    Runnable repair = federation.network.cut(WEST::has, EAST::has);
    run(60);
    repair.run();

    for (int second = 0; second < 30; second++) {
      run(1);
      assertThat(members(WEST, true)).hasSize(2);
    }
  }

  @Test
  void a_join_address_in_the_own_pool_is_no_conflict() {
    pool(
        WEST,
        config ->
            config.join(
                federation.members(WEST).stream().limit(4).map(member -> member.host).toList()));

    assertThat(federation.members())
        .allSatisfy(member -> assertThat(member.status().problems()).isEmpty());
  }

  private void link() {
    pool(WEST, config -> config);
    register(web("a"));
    pool(EAST, joining(WEST));
    assertThat(imported()).containsExactly("a");
  }

  private void restart(Site site, boolean withData) {
    List<WanMember> pool = federation.members(site);
    pool.forEach(member -> federation.crash(member, true));
    pool.forEach(member -> member.stored = withData ? member.stored : List.of());
    pool.forEach(federation::start);
    run(15);
  }

  private void assertLinked(Site site, Site... others) {
    for (WanMember member : federation.members(site)) {
      if (!federation.node(member).isLeaveRequested()) {
        assertThat(member.datacenters())
            .as(member.name)
            .extracting(RemoteDatacenter::name)
            .containsExactlyInAnyOrderElementsOf(Stream.of(others).map(Site::datacenter).toList());
      }
    }
  }

  /** Checks that the instance is still imported after every subsequent change. */
  private void requireImported(String id) {
    federation.watch(
        new WanChecker() {
          @Override
          public void onImportsChanged(WanMember member, List<RemoteDatacenter> before) {
            assertThat(imported()).contains(id);
          }
        });
  }

  private void cutFromItsPool(WanMember member) {
    VirtualNode alone = federation.node(member);
    simulation.split(
        List.of(
            List.of(alone),
            simulation.nodes().stream().filter(node -> !node.equals(alone)).toList()));
  }

  /** Crashes all gateway candidates in "west", then restarts one of them isolated from its pool. */
  private void restartWithoutPool() {
    link();
    WanMember gateway = members(WEST, true).get(0);
    for (WanMember other : federation.members(WEST).subList(0, 4)) {
      if (!other.equals(gateway)) {
        federation.crash(other, true);
        // Space out the crashes. If a majority failed at once, the survivors would assume they were
        // isolated.
        run(20);
      }
    }
    federation.crash(gateway, true);
    cutFromItsPool(gateway);
    federation.start(gateway, List.of());
  }

  private void ageSource(List<WanMember> gateways, Duration age) {
    changeSource(
        gateways,
        (copy, now) ->
            copy.freshness(
                age.isZero()
                    ? Freshness.CURRENT
                    : Cause.UNAVAILABLE.stale(now - age.toNanos(), "cut")));
  }

  /** Feeds each gateway a modified copy of its own catalog. */
  private void changeSource(List<WanMember> gateways, ObjLongConsumer<SnapshotBuilder> change) {
    for (WanMember gateway : gateways) {
      SnapshotBuilder copy = new SnapshotBuilder();
      federation
          .node(gateway)
          .catalog()
          .services()
          .forEach(view -> view.entries().forEach(copy::put));
      gateway.input(
          (engine, now) -> {
            change.accept(copy, now);
            engine.onCatalog(now, copy.snapshot());
          });
    }
    run(5);
  }

  /** Starts a pool with four gateway candidates and two regular members that import everything. */
  private void pool(Site site, UnaryOperator<WanConfig.Builder> candidate) {
    List<WanMember> pool = federation.addPool(site, 6);
    for (WanMember member : pool) {
      WanConfig.Builder config = WanConfig.builder();
      member.config =
          pool.indexOf(member) < 4
              ? candidate
                  .apply(
                      listing(EAST, WEST, FAR)
                          .apply(config)
                          .candidate(true)
                          .exports(List.of("web")))
                  .build()
              : config.imports(List.of("*")).build();
      federation.start(member);
    }
    run(10);
  }

  private UnaryOperator<WanConfig.Builder> joining(Site site) {
    return config -> config.join(List.of(members(site, true).get(0).host));
  }

  private static UnaryOperator<WanConfig.Builder> listing(Site... sites) {
    return config -> config.datacenters(Stream.of(sites).map(Site::datacenter).toList());
  }

  private List<WanMember> members(Site site, boolean gateway) {
    return federation.members(site).stream()
        .filter(member -> member.isRunning() && member.status().isGateway() == gateway)
        .toList();
  }

  private WanMember plain(Site site) {
    return federation.members(site).get(5);
  }

  private static ServiceInstance.Builder web(String id) {
    return ServiceInstance.builder("web").port(0).id(id);
  }

  private void register(ServiceInstance.Builder instance) {
    federation
        .node(plain(WEST))
        .command(new Command.Register(instance.node(plain(WEST).name).build()));
  }

  private RemoteDatacenter view(Site site) {
    return plain(EAST).view(site).orElseThrow();
  }

  /** Returns the IDs of the instances that a regular member in "east" has imported from "west". */
  private List<String> imported() {
    return Federation.instances(view(WEST).catalog()).map(ServiceInstance::id).toList();
  }

  private void run(int seconds) {
    simulation.run(Duration.ofSeconds(seconds));
  }
}
