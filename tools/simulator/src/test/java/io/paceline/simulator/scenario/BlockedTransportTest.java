package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.message.SwimState;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests firewalls that block either UDP or TCP. Members can fall back from UDP to TCP, but not the
 * other way around.
 */
class BlockedTransportTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** The number of large instances to register. Each is too big for a single datagram. */
  private static final int LARGE_SERVICES = 12;

  /**
   * Collects the warnings, failures and user events reported by the nodes, one string per report.
   */
  private static final class Reports implements Checker {
    private final List<String> warnings = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> events = new ArrayList<>();

    @Override
    public void onEvent(VirtualNode node, EngineEvent event) {
      if (event instanceof EngineEvent.TransportBlocked blocked) {
        warnings.add(node.name() + " of " + blocked.transport() + " with " + blocked.peer());
      } else if (event instanceof EngineEvent.UserEventReceived received) {
        events.add(node.name() + " " + received.event().name());
      } else if (event instanceof EngineEvent.Membership membership
          && membership.event() instanceof SerfMemberEvent.Failed failed) {
        failures.add(node.name() + " of " + failed.member().name());
      }
    }
  }

  private final Reports reports = new Reports();

  private Scenario cluster(int size, long seed) {
    Scenario scenario = Scenario.cluster(size, seed, SimulationOptions.lan()).converge();
    scenario.simulation().watch(reports);
    return scenario;
  }

  private static void registerLarge(Scenario scenario, String owner) {
    for (int i = 0; i < LARGE_SERVICES; i++) {
      scenario.register(
          InstanceBuilder.of("large-" + owner)
              .node(owner)
              .id("large-" + owner + i)
              .port(80)
              .meta(Map.of("text", "x".repeat(6_000)))
              .build());
    }
  }

  private static boolean sees(VirtualNode node, String owner) {
    return node.catalog().service("large-" + owner).entries().size() == LARGE_SERVICES;
  }

  /** Asserts that every member sees both owners' services within a minute. */
  private static void requireSeenEverywhere(Simulation simulation, String one, String other) {
    boolean seen =
        simulation.runUntil(
            () ->
                simulation.nodes().stream().allMatch(node -> sees(node, one) && sees(node, other)),
            MINUTE);
    assertThat(seen).as("seed " + simulation.seed()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Promise("M13")
  void large_services_get_from_and_to_a_member_without_udp(long seed) {
    Scenario scenario = cluster(3, seed).drop(Transport.UDP, "c");
    registerLarge(scenario, "a");
    registerLarge(scenario, "c");
    requireSeenEverywhere(scenario.simulation(), "a", "c");
    scenario.hold(Duration.ofMinutes(5));
    assertThat(reports.failures).isEmpty();
  }

  @Test
  @Promise("M13")
  void without_tcp_small_changes_arrive_and_large_ones_wait_for_it() {
    Scenario scenario = cluster(3, 1).drop(Transport.TCP, "c");
    registerLarge(scenario, "a");
    scenario.register(InstanceBuilder.of("small").node("b").port(80).build());
    scenario.hold(MINUTE);
    assertThat(scenario.simulation().node("c").catalog().service("small").entries()).hasSize(1);

    registerLarge(scenario, "c");
    requireSeenEverywhere(scenario.hold(MINUTE).heal().simulation(), "a", "c");
    assertThat(reports.failures).isEmpty();
  }

  @Test
  void large_services_replicate_when_udp_is_blocked_in_only_one_direction() {
    Scenario scenario = cluster(2, 1).drop(Transport.UDP, "a", "b");
    registerLarge(scenario, "a");
    registerLarge(scenario, "b");
    requireSeenEverywhere(scenario.simulation(), "a", "b");
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  @Promise("L3")
  void both_sides_name_the_peer_and_the_protocol_once(Transport blocked) {
    cluster(2, 1).drop(blocked, "b").hold(Duration.ofMinutes(30));
    assertThat(reports.warnings)
        .containsExactlyInAnyOrder("a of " + blocked + " with b", "b of " + blocked + " with a");
  }

  @Test
  void events_reach_a_member_without_udp_and_leave_it_within_seconds() {
    Scenario scenario = cluster(3, 1).drop(Transport.UDP, "c").hold(MINUTE);
    Simulation simulation = scenario.simulation();
    for (int i = 0; i < 100; i++) {
      for (String name : List.of("a", "c")) {
        String event = String.format(Locale.ROOT, "%s-%02d", name, i);
        simulation.node(name).command(new Command.FireEvent(0, event, Bytes.EMPTY));
      }
    }
    assertThat(simulation.runUntil(() -> reports.events.size() == 600, Duration.ofSeconds(5)))
        .as("%s of 600 events", reports.events.size())
        .isTrue();
    assertThat(reports.events).doesNotHaveDuplicates();
  }

  @Test
  @Promise("M13")
  void a_member_without_udp_refutes_a_suspicion() {
    Scenario scenario = cluster(4, 1).drop(Transport.UDP, "c").hold(MINUTE);
    for (int i = 0; i < 10; i++) {
      scenario
          .pause("c")
          .expect("a")
          .within(Duration.ofSeconds(10))
          .sees("c")
          .as(SwimState.SUSPECT)
          .resume("c")
          .hold(Duration.ofSeconds(30));
    }
    assertThat(reports.failures).isEmpty();
  }

  @Test
  void a_member_without_tcp_learns_of_joins_and_leaves() {
    Scenario scenario = cluster(4, 1).drop(Transport.TCP, "c").hold(MINUTE);
    scenario
        .leave("d")
        .hold(MINUTE)
        .expect("c")
        .sees("d")
        .as(SwimState.LEFT)
        .restart("d")
        .hold(MINUTE)
        .expect("c")
        .sees("d")
        .as(SwimState.ALIVE);
    assertThat(reports.failures).isEmpty();
  }

  @Test
  @Promise({"L3", "M13"})
  void a_healthy_cluster_reports_no_blocked_transport() {
    cluster(5, 1).hold(Duration.ofMinutes(10));
    assertThat(reports.warnings).isEmpty();
  }

  @Test
  void both_protocols_are_used_again_after_the_firewall_is_gone() {
    Scenario scenario = cluster(3, 1).drop(Transport.UDP, "c").hold(MINUTE);
    VirtualNode c = scenario.simulation().node("c");
    assertThat(c.blockedPeers(Transport.UDP)).containsExactly("a", "b");
    assertThat(c.blockedPeers(Transport.TCP)).isEmpty();

    scenario.heal().hold(Duration.ofMinutes(2));
    assertThat(c.blockedPeers(Transport.UDP)).isEmpty();
    reports.warnings.clear();
    scenario.hold(Duration.ofMinutes(20));
    assertThat(reports.warnings).isEmpty();
  }

  @Test
  void a_protocol_that_lags_for_a_few_seconds_is_not_reported() {
    Scenario scenario = cluster(2, 1).drop(Transport.UDP, "b");
    VirtualNode a = scenario.simulation().node("a");
    assertThat(
            scenario.simulation().runUntil(() -> !a.blockedPeers(Transport.UDP).isEmpty(), MINUTE))
        .isTrue();
    scenario.heal().hold(MINUTE);
    assertThat(reports.warnings).isEmpty();
  }
}
