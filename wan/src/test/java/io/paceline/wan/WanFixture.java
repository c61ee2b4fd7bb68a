package io.paceline.wan;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.WanStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;

/** Starts members in multiple datacenters on real sockets and stops them after each test. */
abstract class WanFixture {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final Map<GossipNode, Wan> nodes = new LinkedHashMap<>();

  @AfterEach
  void stop() {
    nodes.keySet().forEach(GossipNode::abort);
  }

  /** Returns a member configuration. Each datacenter has its own gossip key and cluster label. */
  static GossipConfig.Builder member(String datacenter, String name) {
    byte[] key = Arrays.copyOf(Bytes.utf8(datacenter).toByteArray(), 16);
    return GossipConfig.lan(name).bind(ANY_PORT).tag("dc", datacenter).key(key).cluster(datacenter);
  }

  GossipConfig.Builder peer(GossipNode seed, String name) {
    return member(status(seed).datacenter(), name).join("127.0.0.1:" + seed.address().getPort());
  }

  static WanConfig.Builder candidate() {
    return WanConfig.builder().bind(ANY_PORT).datacenters(List.of("east", "west"));
  }

  List<String> at(GossipNode node) {
    return List.of("localhost:" + wan(node).address().orElseThrow().getPort());
  }

  DefaultGossipNode start(GossipConfig.Builder config) throws IOException {
    return start(config, WanConfig.builder().build());
  }

  DefaultGossipNode start(GossipConfig.Builder config, WanConfig links) throws IOException {
    WanRules.check(links, config.build());
    Wan wan = new Wan(links);
    DefaultGossipNode node = DefaultGossipNode.bind(config.build(), wan);
    nodes.put(node, wan);
    node.startGossip();
    return node;
  }

  Wan wan(GossipNode node) {
    return requireNonNull(nodes.get(node));
  }

  WanStatus status(GossipNode node) {
    return wan(node).status().join();
  }

  /** Returns the datacenters that are reachable and current. */
  List<String> linked(GossipNode node) {
    return wan(node).datacenters().stream()
        .filter(each -> each.freshness().isCurrent())
        .map(RemoteDatacenter::name)
        .toList();
  }

  int imported(GossipNode node, String service) {
    return wan(node).datacenters().stream()
        .mapToInt(each -> each.catalog().service(service).entries().size())
        .sum();
  }

  void awaitProblem(GossipNode node, String text) {
    await(() -> status(node).problems().toString().contains(text));
  }

  static void await(BooleanSupplier condition) {
    Awaitility.await().until(condition::getAsBoolean);
  }
}
