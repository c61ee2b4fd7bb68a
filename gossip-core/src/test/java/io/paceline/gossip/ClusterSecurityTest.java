package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the cluster admission rules with real nodes on loopback. */
@Timeout(120)
final class ClusterSecurityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final byte[] KEY = new byte[16];

  private final List<GossipNode> nodes = new ArrayList<>();

  private GossipNode start(String name, String ip, UnaryOperator<GossipConfig.Builder> configure)
      throws IOException {
    GossipConfig.Builder config = GossipConfig.local(name).bind(ip, 0);
    GossipNode node = DefaultGossipNode.start(configure.apply(config).build());
    nodes.add(node);
    return node;
  }

  private GossipNode start(String name, UnaryOperator<GossipConfig.Builder> configure)
      throws IOException {
    return start(name, "127.0.0.1", configure);
  }

  @AfterEach
  void close() {
    nodes.forEach(GossipNode::abort);
  }

  private static String seedOf(GossipNode node) {
    return node.address().getAddress().getHostAddress() + ":" + node.address().getPort();
  }

  private static void join(GossipNode node, GossipNode seed) throws Exception {
    assertThat(node.join(List.of(seedOf(seed))).get(30, TimeUnit.SECONDS)).isEqualTo(1);
  }

  private static void assertCannotJoin(GossipNode node, GossipNode seed) {
    assertThat(node.join(List.of(seedOf(seed))))
        .failsWithin(TIMEOUT)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(IOException.class);
  }

  private static void awaitMembers(GossipNode node, String... names) {
    await("members of " + node.name()).until(() -> names(node).equals(List.of(names)));
  }

  private static List<String> names(GossipNode node) {
    return node.members().stream().map(Member::name).toList();
  }

  @ParameterizedTest
  @CsvSource({"blue, green, false", "blue, green, true", "blue, '', false", "'', green, true"})
  @Promise("G6")
  void clusters_of_different_names_never_merge(String mine, String other, boolean encrypted)
      throws Exception {
    UnaryOperator<GossipConfig.Builder> keyed = c -> encrypted ? c.key(KEY) : c;
    GossipNode a = start("a", c -> keyed.apply(c).cluster(mine));
    GossipNode b = start("b", c -> keyed.apply(c).cluster(mine));
    GossipNode stranger = start("stranger", c -> keyed.apply(c).cluster(other));
    join(b, a);

    assertCannotJoin(stranger, a);
    assertCannotJoin(a, stranger);

    awaitMembers(a, "a", "b");
    awaitMembers(b, "a", "b");
    awaitMembers(stranger, "stranger");
  }

  /**
   * TCP connections originate from 127.0.0.1 regardless of the node's bind address, so this join
   * comes from outside the allowed range.
   */
  @Test
  @Interop
  void a_join_from_an_address_that_is_not_allowed_is_rejected() throws Exception {
    GossipNode strict = start("strict", "127.0.0.2", c -> c.allow(List.of("127.0.0.2/31")));
    GossipNode outside = start("outside", "127.0.0.2", c -> c);

    assertCannotJoin(outside, strict);

    awaitMembers(strict, "strict");
    awaitMembers(outside, "outside");
  }

  @Test
  @Interop
  @Promise("G6")
  void a_gossiped_member_at_a_disallowed_address_is_ignored() throws Exception {
    GossipNode strict = start("strict", "127.0.0.1", c -> c.allow(List.of("127.0.0.0/30")));
    GossipNode open = start("open", "127.0.0.2", c -> c);
    GossipNode outside = start("outside", "127.0.0.4", c -> c);
    join(outside, open);
    join(strict, open);

    awaitMembers(open, "open", "outside", "strict");
    awaitMembers(strict, "open", "strict");
  }

  @Test
  @Promise("G6")
  void a_node_outside_its_own_allow_list_does_not_start() {
    org.assertj.core.api.Assertions.assertThatThrownBy(
            () -> start("a", c -> c.allow(List.of("10.0.0.0/8"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("127.0.0.1", "10.0.0.0/8");
  }
}
