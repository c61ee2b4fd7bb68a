package io.paceline.simulator.scenario;

import static io.paceline.gossip.internal.message.SwimState.ALIVE;
import static io.paceline.gossip.internal.message.SwimState.DEAD;
import static io.paceline.gossip.internal.message.SwimState.SUSPECT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Forger;
import io.paceline.simulator.NetworkOptions;
import io.paceline.simulator.SeededRandom;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.check.NoFalseFailures;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that instances are hidden when there is evidence of a crash, and only then (rule S1).
 * All times are virtual.
 */
final class CrashEvidenceTest {
  private static final Duration AT_ONCE = ofMillis(60);

  /** Returns a converged cluster in which members "a" and "b" provide the "web" service. */
  private static Scenario cluster(int size) {
    return Scenario.cluster(
            size, 1, SimulationOptions.lan().withWire(SimulationOptions.WireMode.BYTES))
        .register("a", "web", 80)
        .register("b", "web", 80)
        .converge()
        .hold(ofSeconds(3));
  }

  private static VirtualNode node(Scenario scenario, String name) {
    return scenario.simulation().node(name);
  }

  private static void expectAtAll(Scenario scenario, String... owners) {
    scenario.simulation().nodes().stream()
        .filter(node -> node.isUp() && !node.isPaused())
        .forEach(node -> scenario.expect(node.name()).finds("web", owners));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 12})
  @Promise("S1")
  void a_killed_member_is_hidden_at_once_and_declared_dead_only_by_the_timer(int size) {
    Scenario scenario = cluster(size).crash("b").hold(AT_ONCE);
    expectAtAll(scenario, "a");
    scenario.hold(ofSeconds(3)).expect("a").sees("b").as(SUSPECT);
    scenario.expect("a").within(ofSeconds(3)).sees("b").as(DEAD);
  }

  @Test
  void a_crash_is_detected_even_if_the_address_vanishes_with_the_process() {
    Scenario scenario = cluster(8);
    node(scenario, "b").crashWithAddress();
    expectAtAll(scenario.hold(ofMillis(120)), "a");
  }

  @Test
  @Promise("F5")
  void a_service_that_lost_its_last_instance_is_unknown_until_the_death_and_then_absent() {
    Scenario scenario = cluster(4).register("b", "db", 5432).converge().crash("b").hold(AT_ONCE);
    assertThat(node(scenario, "a").catalog().service("db").isInconclusive()).isTrue();
    assertThat(node(scenario, "a").catalog().service("other").isAbsent()).isTrue();
    scenario.expect("a").within(ofSeconds(10)).sees("b").as(DEAD);
    assertThat(node(scenario, "a").catalog().service("db").isAbsent()).isTrue();
    assertThat(node(scenario, "a").catalog().service("web").freshness().isCurrent()).isTrue();
  }

  @Test
  void instances_that_run_elsewhere_stay_until_the_death() {
    Simulation simulation = ConvergedStart.cluster(1, SimulationOptions.lan(), 4);
    VirtualNode owner = simulation.node("n1");
    NodeEntry external = NodeEntry.builder("db-host", "10.9.9.9", "dc1").build();
    Stream.of(
            InstanceBuilder.of("web").port(0).node("n1"),
            InstanceBuilder.of("db").port(0).externalNode(external),
            InstanceBuilder.of("printer").port(0).node("n1").meta(Map.of(Origin.META, "mdns")))
        .forEach(instance -> owner.command(new Command.Register(instance.port(80).build())));
    simulation.run(ofSeconds(3));
    owner.crash(true);
    simulation.run(AT_ONCE);
    assertThat(simulation.node("n0").catalog().services())
        .extracting(ServiceView::service)
        .containsExactly("db", "printer");
  }

  @Test
  @Promise("S1")
  void the_restart_of_an_agent_leaves_no_gap() {
    Scenario scenario = cluster(4);
    node(scenario, "b").command(new Command.SetTags(Map.of(CatalogTags.AGENT, "1")));
    scenario.hold(ofSeconds(2)).crash("b").hold(ofMillis(900));
    scenario.expect("a").sees("b").as(ALIVE);
    expectAtAll(scenario.hold(ofSeconds(3)), "a", "b");
  }

  @Test
  void a_hung_member_is_not_hidden_before_its_suspicion_times_out() {
    expectAtAll(cluster(4).pause("b").hold(ofSeconds(4)), "a", "b");
  }

  @Test
  @Promise("S1")
  void a_refutation_restores_the_instances() {
    Scenario scenario = cluster(6).pause("b");
    node(scenario, "b").resetWatches();
    expectAtAll(scenario.hold(ofMillis(200)), "a");
    expectAtAll(scenario.resume("b").hold(ofMillis(500)), "a", "b");
    assertThat(node(scenario, "a").catalog().service("web").freshness().isCurrent()).isTrue();
    expectAtAll(scenario.hold(ofSeconds(5)).crash("b").hold(ofMillis(200)), "a");
  }

  @Test
  void a_restarted_process_does_not_bring_back_the_instances_of_the_old_one() {
    Scenario scenario = cluster(4).crash("b").hold(ofSeconds(1));
    List<ServiceView> shown = new ArrayList<>();
    scenario
        .simulation()
        .watch(
            new Checker() {
              @Override
              public void onCatalogChanged(
                  VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
                if (!node.name().equals("b")) {
                  shown.add(after.service("web"));
                }
              }
            });
    node(scenario, "b").start(List.of("a"));
    scenario.converge();
    assertThat(shown).isNotEmpty().allSatisfy(view -> assertThat(view.entries()).hasSize(1));
  }

  @Test
  void another_process_at_the_address_does_not_clear_the_member() {
    Scenario scenario = cluster(4).crash("b");
    scenario.simulation().addNodeInPlaceOf(node(scenario, "b"), "z").start(List.of());
    scenario.hold(AT_ONCE).expect("a").finds("web", "a");
  }

  @Test
  void members_that_crash_one_after_the_other_are_all_hidden() {
    Scenario scenario = cluster(8);
    for (String name : List.of("c", "d", "e", "f", "g", "b")) {
      scenario.crash(name).hold(ofMillis(150));
      assertThat(node(scenario, "a").member(name).orElseThrow().crashed()).as(name).isTrue();
    }
  }

  @Test
  @Promise("G12")
  void a_watcher_that_is_partitioned_with_resets_hides_nothing_anywhere() {
    Scenario scenario = cluster(4).cut("c", "b").cut("c", "a");
    node(scenario, "c").resetWatches();
    expectAtAll(scenario.hold(ofMillis(300)), "a", "b");
  }

  @Test
  void resets_on_a_slow_network_suspect_no_member_before_the_first_probes() {
    NetworkOptions slow = NetworkOptions.calm().withDelay(ofMillis(30), ofMillis(1));
    Simulation simulation = ConvergedStart.cluster(1, SimulationOptions.lan().withNetwork(slow), 6);
    simulation.watch(
        new Checker() {
          @Override
          public void onMembership(VirtualNode node, SerfMemberEvent event) {
            assertThat(event.member().suspect()).isFalse();
          }
        });
    simulation.run(ofMillis(500));
    assertThat(simulation.node("n0").resetWatches()).isEqualTo(6);
    simulation.run(ofSeconds(2));
  }

  @Test
  void a_watch_that_a_nat_has_forgotten_is_renewed() {
    Scenario scenario = cluster(4);
    assertThat(node(scenario, "b").forgetWatches()).isEqualTo(6);
    expectAtAll(scenario.hold(ofSeconds(210)).crash("b").hold(AT_ONCE), "a");
  }

  @Test
  @Promise("S1")
  void a_member_is_watched_again_after_a_reboot_that_no_probe_has_noticed() {
    Scenario scenario = cluster(4);
    node(scenario, "b").crash(false);
    node(scenario, "b").start(List.of("a"));
    expectAtAll(scenario.register("b", "web", 80).hold(ofSeconds(5)), "a", "b");
    expectAtAll(scenario.crash("b").hold(AT_ONCE), "a");
  }

  @Test
  void a_member_that_had_no_services_is_watched_again_after_a_reboot() {
    Scenario scenario = cluster(4);
    node(scenario, "c").crash(false);
    node(scenario, "c").start(List.of("a"));
    expectAtAll(scenario.register("c", "web", 80).hold(ofSeconds(5)), "a", "b", "c");
    expectAtAll(scenario.crash("c").hold(AT_ONCE), "a", "b");
  }

  @ParameterizedTest(name = "{0} microseconds after its first registration")
  @ValueSource(ints = {0, 300, 1000, 2000, 5000})
  void a_crash_is_noticed_while_the_watches_are_renewed(int micros) {
    Scenario scenario = cluster(4).register("c", "web", 80);
    scenario.simulation().run(Duration.ofNanos(micros * 1000L));
    expectAtAll(scenario.crash("c").hold(AT_ONCE), "a", "b");
  }

  @Test
  void a_graceful_leave_is_no_crash() {
    Scenario scenario = cluster(4);
    scenario
        .simulation()
        .watch(
            new Checker() {
              @Override
              public void onMembership(VirtualNode node, SerfMemberEvent event) {
                assertThat(event.member().suspect()).isFalse();
              }
            });
    expectAtAll(scenario.leave("b").hold(ofSeconds(10)), "a");
  }

  @Test
  @Promise({"G12", "S1"})
  void resets_rejects_nat_timeouts_and_forged_reports_suspect_no_member() {
    Scenario scenario = cluster(10);
    Simulation simulation = scenario.simulation();
    simulation.watch(new NoFalseFailures(simulation));
    Forger forger = simulation.corrupt(simulation.addNode("forger"));
    List<VirtualNode> members = simulation.nodes().subList(0, 10);
    SeededRandom random = new SeededRandom(simulation.seed());
    int faults = 500;
    int[] injected = new int[4];
    while (Arrays.stream(injected).sum() < faults) {
      VirtualNode member = members.get(random.nextInt(members.size()));
      int kind = random.nextInt(injected.length);
      member.rejectStreams(kind == 1);
      switch (kind) {
        case 0, 1 -> injected[kind] += member.resetWatches();
        case 2 -> injected[kind] += member.forgetWatches();
        default -> {
          forger.reportCrash(member, members.get((member.index() + random.nextInt(1, 10)) % 10));
          injected[kind]++;
        }
      }
      simulation.run(ofMillis(500));
    }
    System.out.println("resets, rejects, NAT timeouts, forgeries: " + Arrays.toString(injected));
    assertThat(Arrays.stream(injected).min().orElseThrow()).isGreaterThan(faults / 20);
    expectAtAll(scenario, "a", "b");
  }
}
