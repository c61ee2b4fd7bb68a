package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.Ping;
import io.paceline.simulator.Checker;
import io.paceline.simulator.ConvergedStart;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures the pings of rule F4. Unlike probes, they name the address of their target. */
@Extended
class MajorityTrafficTest {
  private static final int MEMBERS = 1_000;

  private final Simulation simulation = ConvergedStart.cluster(1, SimulationOptions.lan(), MEMBERS);
  private final List<VirtualNode> nodes = simulation.nodes();

  @Test
  void a_healthy_cluster_sends_none_and_a_lost_host_costs_each_member_one_sample() {
    assertThat(pingsPerMember("healthy", 3).getMax()).isZero();
    nodes.get(0).crash(false);
    assertThat(pingsPerMember("one lost host", 20).getAverage()).isBetween(11.0, 13.0);
  }

  @Test
  void a_partitioned_third_is_stale_before_the_first_death_at_a_bounded_rate() {
    List<VirtualNode> zone = nodes.subList(0, MEMBERS / 3);
    List<VirtualNode> rest = nodes.subList(MEMBERS / 3, MEMBERS);
    simulation.run(Duration.ofSeconds(1));
    simulation.split(List.of(zone, rest));

    assertThat(pingsPerMember("a third is partitioned", 9).getMax()).isLessThanOrEqualTo(9 * 64);
    assertThat(zone).allMatch(node -> node.catalog().freshness().isStale());
    assertThat(rest).allMatch(node -> node.catalog().freshness().isCurrent());
  }

  private IntSummaryStatistics pingsPerMember(String situation, int seconds) {
    int[] pings = new int[MEMBERS];
    simulation.watch(
        new Checker() {
          @Override
          public void onSent(VirtualNode node, List<Message> parts) {
            if (parts.get(0) instanceof Ping ping && ping.target() != null) {
              pings[node.index()]++;
            }
          }
        });
    simulation.run(Duration.ofSeconds(seconds));
    IntSummaryStatistics result = Arrays.stream(pings).summaryStatistics();
    System.out.println(situation + ", pings per member in " + seconds + " s: " + result);
    return result;
  }
}
