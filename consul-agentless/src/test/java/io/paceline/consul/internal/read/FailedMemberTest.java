package io.paceline.consul.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.gossip.VirtualCluster;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver.Link;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.SimulationOptions;
import io.paceline.simulator.VirtualNode;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member a answers from Consul, which still lists the instance of the crashed member b. */
class FailedMemberTest {
  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
  private final ReadingProcess reader = new ReadingProcess(consul);
  private final Simulation gossip = new Simulation(1, SimulationOptions.lan());
  private final VirtualNode a = gossip.addNode("a");
  private final VirtualNode b = gossip.addNode("b");

  @BeforeEach
  void crashAndReapDuringAnOutage() {
    a.start(List.of());
    VirtualCluster cluster = new VirtualCluster(a);
    gossip.watch(cluster);
    reader.catalog.source().useGossip(cluster, "", /* supply= */ false);
    startB();
    ReadingProcess.putOfMember(consul, "b", "web");
    assertThat(reader.current("web").entries()).noneMatch(ServiceEntry::isSuspect);

    reader.driver.setLink(Link.REFUSED);
    b.crash(/* hostSurvives= */ true);
    settle();
    assertThat(web().isSuspect()).isTrue();

    a.command(new Command.ForceLeave("b", /* prune= */ true));
    settle();
    assertThat(a.member("b")).isEmpty();
  }

  private void startB() {
    b.start(List.of("a"));
    b.command(new Command.SetTags(Map.of(ClusterMember.ACCESS_TAG, "dc1")));
    b.command(
        new Command.Register(
            InstanceBuilder.of("web").id("web").node("b").address("10.0.0.1").port(80).build()));
    settle();
  }

  private void settle() {
    gossip.run(Duration.ofSeconds(30));
    reader.pass(30);
  }

  private ServiceEntry web() {
    return reader.visible("web").entries().get(0);
  }

  @Test
  @Promise("A1")
  void instance_of_a_reaped_member_stays_suspect_until_the_member_returns() {
    assertThat(web().isSuspect()).isTrue();

    startB();
    assertThat(web().isSuspect()).isFalse();
  }

  @Test
  @Promise("A1")
  void instance_of_a_reaped_member_stays_suspect_until_its_node_is_registered_again() {
    reader.driver.setLink(Link.UP);
    ReadingProcess.putOfMember(consul, "c", "web");
    settle();
    assertThat(reader.visible("web").entries())
        .map(ServiceEntry::isSuspect)
        .containsExactly(true, false);

    consul.put(
        "catalog/register",
        """
        {"Node":"paceline-b","Address":"10.0.0.1",
         "NodeMeta":{"agentless":"paceline","gossip":"","member":"b","incarnation":"2"}}
        """);
    settle();
    assertThat(web().isSuspect()).isFalse();
  }
}
