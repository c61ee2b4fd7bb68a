package io.paceline.gossip.interop;

import static io.paceline.gossip.interop.MixedCluster.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests Paceline nodes against real {@code serf} agents in IPv6-only and mixed IPv4/IPv6 clusters.
 * In a mixed cluster, each member listens on {@code [::]}, which also accepts IPv4. It advertises
 * either an IPv4 or an IPv6 address, because memberlist stores one address per member and addresses
 * are not translated.
 */
@Timeout(180)
@Interop
final class Ipv6InteropTest {
  private static final byte[] KEY = new byte[16];

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder; // holds the agent logs, which are kept after a failure

  private final List<Runnable> ends = new ArrayList<>();

  @AfterEach
  void endAll() {
    Collections.reverse(ends);
    ends.forEach(Runnable::run);
  }

  private SerfAgent agent(RealProgram serf, String name, String ip, String... options)
      throws IOException {
    int port = Ports.free();
    List<String> all = new ArrayList<>(List.of("-profile=local"));
    for (String option : options) {
      all.add(option.replace("PORT", Integer.toString(port)));
    }
    SerfAgent agent =
        SerfAgent.start(
            serf,
            name,
            ip + ":" + port,
            "[::1]:" + Ports.free(),
            folder,
            all.toArray(String[]::new));
    ends.add(agent::close);
    return agent;
  }

  private DefaultGossipNode node(
      String name, String ip, UnaryOperator<GossipConfig.Builder> configure) throws IOException {
    GossipConfig.Builder config = GossipConfig.local(name).bind(ip, 0);
    DefaultGossipNode node = DefaultGossipNode.start(configure.apply(config).build());
    ends.add(node::abort);
    return node;
  }

  private static String seed(String ip, DefaultGossipNode node) {
    return ip + ":" + node.address().getPort();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void paceline_and_serf_join_each_other_over_ipv6(RealProgram serf) throws Exception {
    SerfAgent first = agent(serf, "first", "[::1]");
    DefaultGossipNode node = node("node", "::1", config -> config.join(first.seed()));
    awaitStatus(node, "first", MemberStatus.ALIVE);
    first.awaitStatus("node", "alive");
    assertThat(PeerAddress.of(node.member("first").orElseThrow().address()))
        .hasToString(first.seed());

    SerfAgent second = agent(serf, "second", "[::1]");
    second.join(seed("[::1]", node));
    for (String name : List.of("first", "node", "second")) {
      second.awaitStatus(name, "alive");
      awaitStatus(node, name, MemberStatus.ALIVE);
    }
    first.fireEvent("deploy", "1");
    await().until(() -> count(node, "user.events") == 1);

    second.kill();
    awaitStatus(node, "second", MemberStatus.FAILED);
    node.leave().join();
    first.awaitStatus("node", "left");
    assertThat(first.warningsAbout("node")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  @Promise("G8")
  void members_of_both_families_are_one_cluster(RealProgram serf) throws Exception {
    String key = "-encrypt=" + Base64.getEncoder().encodeToString(KEY);
    SerfAgent v4 = agent(serf, "serf4", "[::]", key, "-advertise=127.0.0.1:PORT");
    String seed = v4.seed().replace("[::]", "127.0.0.1");
    SerfAgent v6 = agent(serf, "serf6", "[::]", key, "-advertise=[::1]:PORT", "-join=" + seed);
    DefaultGossipNode four =
        node("node4", "::", c -> c.key(KEY).advertise("127.0.0.1", 0).join(seed));
    DefaultGossipNode six =
        node(
            "node6",
            "::",
            c -> c.key(KEY).advertise("::1", 0).join(v6.seed().replace("[::]", "[::1]")));

    List<String> names = List.of("serf4", "serf6", "node4", "node6");
    for (String name : names) {
      v4.awaitStatus(name, "alive");
      v6.awaitStatus(name, "alive");
      awaitStatus(four, name, MemberStatus.ALIVE);
      awaitStatus(six, name, MemberStatus.ALIVE);
    }
    assertThat(PeerAddress.of(four.member("node6").orElseThrow().address()))
        .hasToString(seed("[::1]", six));
    assertThat(PeerAddress.of(six.member("serf4").orElseThrow().address())).hasToString(seed);
    // Wait until both nodes have directly probed all three of their peers.
    await().until(() -> rtts(four) == 3 && rtts(six) == 3);
    for (DefaultGossipNode node : List.of(four, six)) {
      assertThat(node.problems().join()).isEmpty();
    }
  }

  /**
   * Returns the number of peers with known coordinates. Coordinates are only learned from direct
   * acks.
   */
  private static int rtts(DefaultGossipNode node) {
    return node.coordinates().join().size() - 1;
  }

  private static long count(DefaultGossipNode node, String name, String... tag) {
    return node.metrics().join().stream()
        .filter(metric -> metric.name().equals("paceline.gossip." + name))
        .filter(metric -> tag.length == 0 || metric.tags().containsValue(tag[0]))
        .mapToLong(metric -> metric.value())
        .sum();
  }
}
