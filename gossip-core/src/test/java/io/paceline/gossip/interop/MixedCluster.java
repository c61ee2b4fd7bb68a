package io.paceline.gossip.interop;

import static org.awaitility.Awaitility.await;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Starts Serf agents and Paceline nodes, each on its own address, and stops them together. */
final class MixedCluster implements AutoCloseable {
  private final RealProgram serf;
  private final Path folder;
  private final LoopbackNet net = new LoopbackNet();
  private final List<Runnable> ends = new ArrayList<>();

  MixedCluster(RealProgram serf, Path folder) {
    this.serf = serf;
    this.folder = folder;
  }

  SerfAgent agent(String name, String... options) throws IOException {
    return agentAt(net.nextIp(), name, options);
  }

  /** Starts an agent at a previously used address. */
  SerfAgent agentAt(String ip, String name, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of("-profile=local"));
    all.addAll(List.of(options));
    SerfAgent agent = SerfAgent.start(serf, name, ip, folder, all.toArray(String[]::new));
    ends.add(agent::close);
    return agent;
  }

  DefaultGossipNode node(String name) throws IOException {
    return node(name, config -> config);
  }

  DefaultGossipNode node(String name, UnaryOperator<GossipConfig.Builder> configure)
      throws IOException {
    return nodeAt(net.nextIp(), name, configure);
  }

  /** Starts a node at a previously used address. */
  DefaultGossipNode nodeAt(String ip, String name, UnaryOperator<GossipConfig.Builder> configure)
      throws IOException {
    GossipConfig.Builder config = GossipConfig.local(name).bind(ip, 7946);
    DefaultGossipNode node = DefaultGossipNode.start(configure.apply(config).build());
    ends.add(node::abort);
    return node;
  }

  NodeProcess process(String name, String seed) throws IOException {
    NodeProcess process = NodeProcess.start(name, net.nextIp(), seed);
    ends.add(process::close);
    return process;
  }

  static String seed(GossipNode node) {
    return node.address().getAddress().getHostAddress() + ":" + node.address().getPort();
  }

  static void awaitStatus(DefaultGossipNode seenBy, String member, MemberStatus status) {
    await(member + " is " + status + " at " + seenBy.name())
        .atMost(Duration.ofSeconds(60))
        .until(() -> seenBy.serfMember(member).map(Member::status).orElse(null) == status);
  }

  @Override
  public void close() {
    ends.forEach(Runnable::run);
  }
}
