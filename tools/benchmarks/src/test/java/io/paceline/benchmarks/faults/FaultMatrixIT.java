package io.paceline.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects network faults, crashes and restarts into a cluster of packaged agents. */
class FaultMatrixIT {
  private static final int NODES = 4;

  @TempDir Path logs;

  @Test
  void a_cluster_tolerates_a_cut_link_and_detects_a_crash_and_a_moved_member() throws Exception {
    Network network = new Network(NODES);
    try (AgentCluster cluster = new AgentCluster("local", network, NODES, logs)) {
      assertThat(cluster.settle()).as("the cluster forms").isTrue();
      for (Row row :
          List.of(
              HoldRow.oneWayPartition(Duration.ofSeconds(8)), new CrashRow(), new RestartRow())) {
        Outcome outcome = row.run(cluster, new SplittableRandom(1));
        assertThat(outcome.asExpected()).as(row.name() + ": " + outcome).isTrue();
        assertThat(cluster.settle()).as("healed after " + row.name()).isTrue();
      }
      requireServicesWithoutUdp(network, cluster);
    }
  }

  /** Uses the WAN profile so that the result doesn't depend on JVM startup time. */
  @Test
  void a_rolling_restart_leaves_no_dns_response_without_a_healthy_instance() throws Exception {
    int nodes = GaplessRestartRow.OBSERVERS + 2;
    try (AgentCluster cluster = new AgentCluster("wan", new Network(nodes), nodes, logs)) {
      assertThat(cluster.settle()).as("the cluster forms").isTrue();
      Outcome outcome = new GaplessRestartRow().run(cluster, new SplittableRandom(1));
      assertThat(outcome.asExpected()).as("%s", outcome).isTrue();
    }
  }

  /**
   * Verifies that services replicate in both directions even if a firewall drops a member's UDP
   * traffic.
   */
  private static void requireServicesWithoutUdp(Network network, AgentCluster cluster)
      throws IOException {
    network.blockUdp(List.of(0), cluster.others(0));
    network.blockUdp(cluster.others(0), List.of(0));
    register(network, 0, "from-blocked");
    register(network, 1, "to-blocked");
    new AgentHttp(network, 1).awaitPassing("from-blocked");
    new AgentHttp(network, 0).awaitPassing("to-blocked");
  }

  private static void register(Network network, int member, String service) throws IOException {
    String body = "{\"Name\":\"" + service + "\",\"Port\":80}";
    new AgentHttp(network, member).put("/v1/agent/service/register", body);
  }
}
