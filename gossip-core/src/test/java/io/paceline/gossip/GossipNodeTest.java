package io.paceline.gossip;

import static io.paceline.gossip.LoopbackNodes.TIMEOUT;
import static io.paceline.gossip.LoopbackNodes.awaitInstances;
import static io.paceline.gossip.LoopbackNodes.awaitStatus;
import static io.paceline.gossip.LoopbackNodes.config;
import static io.paceline.gossip.LoopbackNodes.instances;
import static io.paceline.gossip.LoopbackNodes.seedOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several real nodes on loopback in this JVM. */
@Timeout(120)
final class GossipNodeTest {
  private final LoopbackNodes nodes = new LoopbackNodes();

  @AfterEach
  void close() {
    nodes.abort();
  }

  @Test
  void three_nodes_find_each_other_through_one_seed_with_their_tags() throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b").tag("role", "web"), a);
    GossipNode c = nodes.start(config("c"), a);

    awaitStatus(c, b, MemberStatus.ALIVE);
    awaitStatus(b, c, MemberStatus.ALIVE);
    assertThat(c.member("b").orElseThrow().tags()).containsExactly(Map.entry("role", "web"));
    assertThat(c.member("b").orElseThrow().address()).isEqualTo(b.address());
    assertThat(a.members()).extracting(Member::name).containsExactly("a", "b", "c");
  }

  @Test
  void a_node_joins_through_the_seeds_of_its_configuration_though_they_start_later()
      throws IOException {
    GossipNode first = nodes.start(config("first"));
    GossipConfig.Builder seedConfig = config("seed").bind(first.address());
    first.abort();
    GossipNode early = nodes.start(config("early").join(seedOf(first)));

    GossipNode seed = nodes.start(seedConfig);

    awaitStatus(early, seed, MemberStatus.ALIVE);
  }

  @Test
  void a_node_whose_seeds_list_only_its_own_address_is_a_cluster_of_one() throws IOException {
    GossipNode free = nodes.start(config("free"));
    // Stop the node to obtain a port that is known to be free.
    free.abort();
    GossipNode gone = nodes.start(config("gone"));
    gone.abort();

    GossipNode first = nodes.start(config("first").bind(free.address()).join(seedOf(free)));
    assertThat(first.catalog().ready()).succeedsWithin(TIMEOUT);
    assertThat(first.join(List.of(seedOf(first))).join()).isZero();
    assertThat(nodes.start(config("other").join(seedOf(gone))).catalog().ready()).isNotDone();
    assertThat(nodes.start(config("without")).catalog().ready()).isDone();
  }

  @Test
  void waiting_for_the_first_catalog_fails_when_the_node_closes() throws Exception {
    GossipNode gone = nodes.start(config("gone"));
    gone.abort();
    GossipNode node = nodes.start(config("node").join(seedOf(gone)));
    var before = node.catalog().ready();
    node.abort();
    for (var ready : List.of(before, node.catalog().ready())) {
      assertThat(ready)
          .failsWithin(TIMEOUT)
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void a_wildcard_bind_recognizes_every_host_address_as_local() throws IOException {
    GossipNode node =
        nodes.start(
            config("a").bind("0.0.0.0", 0).advertise("192.0.2.1", 0).allowUnencrypted(true));
    assertThat(node.join(List.of("127.0.0.1:" + node.address().getPort())).join()).isZero();
  }

  @Test
  void a_join_that_reaches_no_seed_fails_and_names_the_seed() throws IOException {
    GossipNode gone = nodes.start(config("gone"));
    gone.abort();
    GossipNode a = nodes.start(config("a"));

    assertThatThrownBy(() -> a.join(List.of(seedOf(gone))).join())
        .hasCauseInstanceOf(IOException.class)
        .hasMessageContaining(seedOf(gone));
  }

  @Test
  void a_join_counts_the_seeds_that_were_reached() throws IOException {
    GossipNode gone = nodes.start(config("gone"));
    gone.abort();
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b"));

    assertThat(b.join(List.of(seedOf(gone), seedOf(a))).join()).isEqualTo(1);
  }

  @Test
  void registration_and_deregistration_reach_all_members() throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b"), a);
    GossipNode c = nodes.start(config("c"), a);
    ServiceInstance web = ServiceInstance.builder("web").id("web-1").port(8080).tags("v2").build();

    a.registry().registerAsync(web).join();

    assertThat(instances(a, "web")).containsExactly("a/web-1");
    awaitInstances(b, "web", "a/web-1");
    awaitInstances(c, "web", "a/web-1");
    ServiceEntry entry = c.catalog().lookup("WEB").entries().get(0);
    assertThat(entry.address()).isEqualTo("127.0.0.1");
    assertThat(entry.instance().port()).isEqualTo(8080);
    assertThat(entry.node().name()).isEqualTo("a");

    assertThat(a.registry().deregister("web-1").join()).isTrue();
    assertThat(a.registry().deregister("web-1").join()).isFalse();
    awaitInstances(b, "web");
    awaitInstances(c, "web");
  }

  @Test
  void services_of_a_node_that_leaves_vanish_and_it_is_shown_as_left() throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b"), a);
    b.registry().registerAsync(ServiceInstance.builder("web").port(0).build()).join();
    awaitInstances(a, "web", "b/web");

    b.leave().orTimeout(30, TimeUnit.SECONDS).join();

    awaitStatus(a, b, MemberStatus.LEFT);
    awaitInstances(a, "web");
  }

  @Test
  void services_of_a_node_that_closes_without_leaving_are_removed_when_it_fails()
      throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b"), a);
    GossipNode c = nodes.start(config("c"), a);
    b.registry().registerAsync(ServiceInstance.builder("web").port(0).build()).join();
    awaitInstances(a, "web", "b/web");
    awaitStatus(b, c, MemberStatus.ALIVE);

    b.abort();

    awaitStatus(a, b, MemberStatus.FAILED);
    awaitStatus(c, b, MemberStatus.FAILED);
    awaitInstances(a, "web");
    awaitInstances(c, "web");
  }

  @Test
  void nodes_with_a_shared_key_form_a_cluster_and_one_without_it_stays_outside()
      throws IOException {
    byte[] key = "sixteen bytes ok".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    GossipNode a = nodes.start(config("a").key(key));
    GossipNode b = nodes.start(config("b").key(key), a);
    GossipNode open = nodes.start(config("open"));

    assertThatThrownBy(() -> open.join(List.of(seedOf(a))).join())
        .hasCauseInstanceOf(IOException.class);

    awaitStatus(a, b, MemberStatus.ALIVE);
    assertThat(a.members()).extracting(Member::name).containsExactly("a", "b");
  }

  @Test
  void changed_tags_are_seen_by_peers_and_too_long_ones_change_nothing() throws IOException {
    GossipNode a = nodes.start(config("a"));
    GossipNode b = nodes.start(config("b").tag("role", "web"), a);

    b.setTags(Map.of("role", "db")).join();
    assertThatThrownBy(() -> b.setTags(Map.of("role", "x".repeat(600))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("512");

    await()
        .atMost(TIMEOUT)
        .until(() -> "db".equals(a.member("b").orElseThrow().tags().get("role")));
    assertThat(b.localMember().tags()).containsEntry("role", "db");
  }

  @Test
  void closing_leaves_no_thread_and_ends_every_future() throws IOException {
    GossipNode a = nodes.start(config("thread-a"));
    GossipNode b = nodes.start(config("thread-b"), a);
    assertThat(threadsOf("thread-b")).isNotEmpty();

    b.abort();
    b.abort();

    assertThat(threadsOf("thread-b")).isEmpty();
    assertThatThrownBy(() -> b.leave().join()).hasCauseInstanceOf(IllegalStateException.class);
    assertThat(b.members()).extracting(Member::name).contains("thread-b");
    await("no helper thread of Netty either")
        .atMost(TIMEOUT)
        .until(() -> threads().stream().noneMatch(name -> name.startsWith("globalEventExecutor")));
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
  }

  private static List<String> threadsOf(String node) {
    return threads().stream().filter(name -> name.startsWith("paceline-" + node)).toList();
  }

  @Test
  void a_port_in_use_is_named() throws IOException {
    GossipNode a = nodes.start(config("a"));

    assertThatThrownBy(() -> nodes.start(config("b").bind(a.address())))
        .isInstanceOf(BindException.class)
        .hasMessageContaining(":" + a.address().getPort())
        .hasMessageContaining("in use");
  }
}
