package io.paceline.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.engine.Command;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code -Drollout.members=N} changes the size of the cluster. */
@Extended
class RolloutTest {
  private static final int MEMBERS = Integer.getInteger("rollout.members", 400);
  private static final int REPLACED = MEMBERS / 10;

  /** The default of {@code GossipConfig.leaveTimeout}. */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  @Test
  void when_a_tenth_is_replaced_at_once_every_leave_finishes_and_none_is_taken_for_a_failure() {
    SimulationOptions options = SimulationOptions.lan().withChecks(SimulationOptions.Checks.NONE);
    Simulation simulation = ConvergedStart.cluster(1, options, MEMBERS);
    simulation.run(Duration.ofSeconds(3));
    List<VirtualNode> first = List.copyOf(simulation.nodes());
    List<VirtualNode> old = first.subList(0, REPLACED);
    List<VirtualNode> staying = first.subList(REPLACED, MEMBERS);

    for (int i = 0; i < REPLACED; i++) {
      String pod = "checkout-service-7d9f8b6c5d-" + (10_000 + i);
      simulation.addNode(pod).start(List.of(staying.get(i).name()));
      old.get(i).command(new Command.Leave());
    }
    simulation.run(LEAVE_TIMEOUT);

    assertThat(old).noneMatch(VirtualNode::isUp);
    simulation.run(Duration.ofSeconds(15));
    assertThat(staying.stream().flatMap(viewer -> viewer.members().stream()))
        .noneMatch(member -> member.status() == MemberStatus.FAILED);
  }
}
