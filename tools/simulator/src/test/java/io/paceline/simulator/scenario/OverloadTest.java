package io.paceline.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the situations of the overload benchmark, in which 100 members share one CPU quota. */
class OverloadTest {
  private static final double STARVED_CORES = 0.05;

  /** This is about four times what the idle cluster needs. */
  private static final double RECOVERY_CORES = 0.6;

  private final Simulation simulation =
      ConvergedStart.cluster(
          1, SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE), 100);
  private final List<VirtualNode> nodes = simulation.nodes();

  /** The member that each failure event was about. */
  private final List<VirtualNode> failed = new ArrayList<>();

  OverloadTest() {
    for (VirtualNode node : nodes) {
      node.command(new Command.Register(ServiceInstance.builder("app").port(80).build()));
    }
    run(8);
    simulation.watch(
        new Checker() {
          @Override
          public void onMembership(VirtualNode node, SerfMemberEvent event) {
            if (event instanceof SerfMemberEvent.Failed) {
              failed.add(simulation.node(event.member().name()));
            }
          }
        });
  }

  @Test
  @Promise("M5")
  void a_starved_cluster_reports_no_failure_and_becomes_idle_again() {
    simulation.cpu().limit(STARVED_CORES);
    run(30);
    simulation.cpu().limit(RECOVERY_CORES);
    run(10);
    assertIdle();
    assertThat(failed).isEmpty();
  }

  @Test
  @Promise("M5")
  void a_starved_cluster_still_detects_a_lost_host() {
    simulation.cpu().limit(STARVED_CORES);
    run(10);
    VirtualNode lost = nodes.get(0);
    lost.crash(false);
    assertThat(simulation.runUntil(() -> failed.size() == 99, Duration.ofMinutes(10))).isTrue();
    assertThat(failed).containsOnly(lost);
  }

  @Test
  @Promise("M14")
  void members_that_return_from_a_pause_do_not_keep_the_cluster_overloaded() {
    List<VirtualNode> paused = nodes.subList(0, 10);
    simulation.cpu().limit(RECOVERY_CORES);
    paused.forEach(VirtualNode::pause);
    run(20);
    assertThat(failed).as("failures of paused members").hasSize(90 * 10);

    paused.forEach(VirtualNode::resume);
    run(20);
    assertIdle();
    assertThat(failed).as("no further failures").hasSize(90 * 10);
    assertThat(nodes.stream().flatMap(node -> node.members().stream()))
        .allMatch(member -> member.status() == MemberStatus.ALIVE);
  }

  private void assertIdle() {
    double before = simulation.cpu().usedSeconds();
    run(5);
    assertThat((simulation.cpu().usedSeconds() - before) / 5)
        .as("cores in use")
        .isLessThan(RECOVERY_CORES / 2);
  }

  private void run(int seconds) {
    simulation.run(Duration.ofSeconds(seconds));
  }
}
