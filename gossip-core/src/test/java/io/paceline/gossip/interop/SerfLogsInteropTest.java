package io.paceline.gossip.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Extended;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what real {@code serf} agents log about Paceline nodes. The test covers service updates,
 * which must only be sent to Paceline nodes. It also waits for a periodic push/pull, which takes a
 * minute.
 */
@Timeout(300)
@Extended
final class SerfLogsInteropTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder; // holds the agent logs, which are kept after a failure

  @Test
  void serf_logs_no_warning_about_a_live_node() throws Exception {
    try (MixedCluster cluster = new MixedCluster(RealProgram.SERF, folder)) {
      List<SerfAgent> agents = new ArrayList<>();
      for (int i = 1; i <= 3; i++) {
        // Use longer timeouts than the local profile, because this tests the protocol, not speed.
        agents.add(cluster.agent("agent-" + i, "-profile=lan"));
      }
      GossipNode node = cluster.node("paceline-1", SerfLogsInteropTest::lan);
      GossipNode other = cluster.node("paceline-2", SerfLogsInteropTest::lan);
      for (SerfAgent agent : agents.subList(1, 3)) {
        agent.join(agents.get(0).seed());
      }
      node.join(List.of(agents.get(0).seed())).join();
      other.join(List.of(agents.get(1).seed())).join();
      for (SerfAgent agent : agents) {
        agent.awaitStatus("paceline-1", "alive");
        agent.awaitStatus("paceline-2", "alive");
      }

      node.registry().registerAsync(ServiceInstance.builder("web").port(80).build()).join();
      await().until(() -> !other.catalog().lookup("web").entries().isEmpty());
      node.setTags(Map.of("role", "web")).join();
      other.fireEvent("deploy", Bytes.EMPTY).join();
      awaitPushPull(agents, List.of(node, other));

      for (SerfAgent agent : agents) {
        assertThat(agent.warningsAbout("paceline")).isEmpty();
        assertThat(agent.warningsAbout("unknown type")).isEmpty();
        assertThat(agent.warningsAbout(MixedCluster.seed(node))).isEmpty();
        assertThat(agent.warningsAbout(MixedCluster.seed(other))).isEmpty();
        agent.awaitStatus("paceline-1", "alive");
      }
    }
  }

  private static GossipConfig.Builder lan(GossipConfig.Builder config) {
    return config.profile(GossipProfile.LAN);
  }

  /** Waits until an agent has started a periodic push/pull with a Paceline node. */
  private static void awaitPushPull(List<SerfAgent> agents, List<GossipNode> nodes) {
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              boolean opened = false;
              for (SerfAgent agent : agents) {
                opened |= pushedTo(agent, nodes);
              }
              return opened;
            });
  }

  /** Returns whether the agent has logged a push/pull with any of the nodes. */
  private static boolean pushedTo(SerfAgent agent, List<GossipNode> nodes) throws IOException {
    return agent.logLines().stream()
        .filter(line -> line.contains("Initiating push/pull sync with: "))
        .anyMatch(line -> nodes.stream().anyMatch(node -> line.contains(MixedCluster.seed(node))));
  }
}
