package io.paceline.gossip.wan;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Starts members of several datacenters on real sockets, and stops them after each test. */
abstract class WanFixture {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(GossipNode::abort);
  }

  /** Each pool has its own key and label. */
  static GossipConfig.Builder member(String datacenter, String name) {
    byte[] key = Arrays.copyOf(Bytes.utf8(datacenter).toByteArray(), 16);
    return GossipConfig.lan(name).bind(ANY_PORT).tag("dc", datacenter).key(key).label(datacenter);
  }

  static GossipConfig.Builder peer(GossipNode seed, String name) {
    return member(status(seed).datacenter(), name).seeds("127.0.0.1:" + seed.address().getPort());
  }

  static WanConfig.Builder candidate() {
    return WanConfig.builder().bind(ANY_PORT);
  }

  static List<String> at(GossipNode node) {
    return List.of("localhost:" + node.wan().address().orElseThrow().getPort());
  }

  GossipNode start(GossipConfig.Builder config) throws IOException {
    GossipNode node = GossipNode.start(config.build());
    nodes.add(node);
    return node;
  }

  static WanStatus status(GossipNode node) {
    return node.wan().status().join();
  }

  static int imported(GossipNode node, String service) {
    return node.wan().datacenters().stream()
        .mapToInt(each -> each.catalog().service(service).entries().size())
        .sum();
  }

  static void awaitProblem(GossipNode node, String text) {
    await(() -> status(node).problems().toString().contains(text));
  }

  static void await(BooleanSupplier condition) {
    Awaitility.await().until(condition::getAsBoolean);
  }
}
