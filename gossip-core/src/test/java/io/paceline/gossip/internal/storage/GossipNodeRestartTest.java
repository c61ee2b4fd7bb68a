package io.paceline.gossip.internal.storage;

import static io.paceline.gossip.LoopbackNodes.TIMEOUT;
import static io.paceline.gossip.LoopbackNodes.awaitInstances;
import static io.paceline.gossip.LoopbackNodes.awaitStatus;
import static io.paceline.gossip.LoopbackNodes.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.LoopbackNodes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a real node restores from its data directory after a restart. */
@Timeout(120)
final class GossipNodeRestartTest {
  private final LoopbackNodes nodes = new LoopbackNodes();

  @AfterEach
  void close() {
    nodes.abort();
  }

  @Test
  void an_agent_with_a_data_directory_rejoins_with_its_services_after_a_crash(@TempDir Path folder)
      throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipConfig.Builder remembering = config("b").agent(true).dataDir(folder.resolve("b"));
    GossipNode first = nodes.start(remembering, a);
    first.registry().registerAsync(ServiceInstance.builder("web").port(80).build()).join();
    awaitInstances(a, "web", "b/web");
    awaitStatus(first, a, MemberStatus.ALIVE);
    first.abort();

    GossipNode second = nodes.start(remembering.bind(first.address()));

    awaitStatus(second, a, MemberStatus.ALIVE);
    awaitStatus(a, second, MemberStatus.ALIVE);
    assertThat(second.registry().registrations())
        .extracting(ServiceInstance::port)
        .containsExactly(80);
    second.registry().registerAsync(ServiceInstance.builder("web").port(81).build()).join();
    await("the log of the second life replaces that of the first")
        .atMost(TIMEOUT)
        .until(
            () ->
                a.catalog().lookupRegistered("web").entries().stream()
                    .anyMatch(entry -> entry.instance().port() == 81));
  }

  /**
   * Simulates a node that was down during a key rotation and has since been reconfigured with the
   * new key.
   */
  @Test
  void a_newly_configured_key_takes_effect_though_another_one_is_stored(@TempDir Path folder)
      throws IOException {
    GossipConfig.Builder remembering = config("b").dataDir(folder.resolve("b"));
    nodes.start(remembering.key(new byte[16])).abort();
    byte[] newKey = new byte[32];
    GossipNode a = nodes.start(config("a").key(newKey));

    GossipNode b = nodes.start(remembering.key(newKey), a);

    awaitStatus(a, b, MemberStatus.ALIVE);
  }

  @Test
  void a_node_that_left_rejoins_its_former_peers_only_if_it_has_seeds(@TempDir Path folder)
      throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode retired = nodes.start(config("retired"));
    retired.abort();
    GossipNode first = nodes.start(config("b").dataDir(folder), a);
    first.leave().orTimeout(30, TimeUnit.SECONDS).join();
    first.abort();

    GossipNode single = nodes.start(config("b").dataDir(folder));
    assertThat(single.catalog().snapshot().freshness().isCurrent()).isTrue();
    assertThat(single.members()).hasSize(1);
    single.abort();

    String seed = "127.0.0.1:" + retired.address().getPort();
    GossipNode again = nodes.start(config("b").dataDir(folder).join(List.of(seed)));
    awaitStatus(again, a, MemberStatus.ALIVE);
  }
}
