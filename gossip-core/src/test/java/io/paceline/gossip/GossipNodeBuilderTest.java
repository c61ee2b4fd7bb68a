package io.paceline.gossip;

import static io.paceline.gossip.LoopbackNodes.awaitStatus;
import static io.paceline.gossip.LoopbackNodes.seedOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.Secrets;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that the public builder's settings are applied to the node. */
final class GossipNodeBuilderTest {
  private static final String KEY = Base64.getEncoder().encodeToString(new byte[16]);

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(GossipNode::abort);
  }

  @Test
  void addresses_are_written_as_for_the_agent() throws IOException {
    assertThat(start(GossipNode.builder("a").bind("0")).address().getAddress().isLoopbackAddress())
        .isTrue();
    var advertised = start(node("b").bind("127.0.0.1/32:0").advertise("127.0.0.9")).address();
    assertThat(advertised.getAddress().getHostAddress()).isEqualTo("127.0.0.9");
    assertThat(advertised.getPort()).isPositive();
    assertRejected(node("c").bind("127.0.0.1:http"), "port must be a number");
  }

  @Test
  void a_password_is_rejected_with_advice_on_making_a_key() {
    for (String password : List.of("secret", "secret!")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> node("a").key(password))
          .withMessageContainingAll("Base64", "openssl rand -base64 32")
          .withMessageNotContaining("secret");
    }
  }

  @Test
  void nodes_join_through_seeds_and_through_all_providers(@TempDir Path data) throws IOException {
    GossipNode a = start(node("a").tag("role", "web").dataDir(data));
    GossipNode b = start(node("b").join(seedOf(a)));
    GossipNode c =
        start(node("c").seedProvider(self -> List.of(seedOf(a))).seedProvider(self -> List.of()));

    awaitStatus(b, a, MemberStatus.ALIVE);
    awaitStatus(c, a, MemberStatus.ALIVE);
    assertThat(b.member("a").orElseThrow().tags()).containsEntry("role", "web");
    assertThat(a.listKeys().join().keyCounts()).containsOnlyKeys(KEY);
    assertThat(data).isNotEmptyDirectory();
  }

  @Test
  void a_node_of_another_cluster_cannot_join() throws IOException {
    GossipNode blue = start(node("blue").cluster("blue"));
    GossipNode green = start(node("green").cluster("green"));

    assertThatThrownBy(green.join(List.of(seedOf(blue)))::join)
        .hasCauseInstanceOf(IOException.class);
  }

  @Test
  void peers_learn_a_members_timings_whatever_the_order_of_the_settings() throws IOException {
    GossipNode patient =
        start(
            node("patient")
                .probeInterval(Duration.ofMillis(250))
                .suspicionTimeout(Duration.ofSeconds(30))
                .profile(GossipProfile.LOCAL));
    patient.setTags(Map.of("role", "web")).join();
    GossipNode peer = start(node("peer").join(seedOf(patient)));
    awaitStatus(peer, patient, MemberStatus.ALIVE);

    assertThat(((DefaultGossipNode) peer).serfMember("patient").orElseThrow().tags())
        .containsEntry("pl_probe", "250")
        .containsEntry("pl_suspicion", "30000");
  }

  @Test
  void invalid_settings_are_rejected_at_startup() {
    assertRejected(node("a").allow("10.0.0.0/8"), "allow-list");
    assertRejected(node("a").advertise("0.0.0.0:1"), "wildcard");
    assertRejected(node("a").reconnectTimeout(Duration.ZERO), "reconnect timeout");
    assertRejected(node("a").bind("0.0.0.0:0").encryption(Encryption.SEND), "allowUnencrypted");
  }

  @Test
  void a_port_in_a_loopback_seed_gives_a_project_its_own_cluster() throws IOException {
    int port = Ports.free();
    GossipNode first = start(GossipNode.builder("a").join("localhost:" + port));
    GossipNode second = start(GossipNode.builder("b").join("localhost:" + port));

    assertThat(first.address().getPort()).isEqualTo(port);
    awaitStatus(second, first, MemberStatus.ALIVE);
  }

  @Test
  void only_the_default_port_falls_back_to_a_free_one() throws IOException {
    GossipNode first = start(GossipNode.builder("a").cluster("ports"));
    GossipNode second = start(GossipNode.builder("b").cluster("ports"));

    assertThat(second.address()).isNotEqualTo(first.address());
    assertThatThrownBy(() -> start(node("c").bind(seedOf(first))))
        .isInstanceOf(BindException.class);
  }

  /** Needs a network address, because an offline host advertises loopback. */
  @Test
  @Interop
  void a_key_file_opens_gossip_to_other_hosts(@TempDir Path directory) throws IOException {
    Path file = Secrets.write(directory.resolve("key"), KEY);
    GossipNode node = start(GossipNode.builder("a").bind("0").keyFile(file));

    assertThat(node.address().getAddress().isLoopbackAddress()).isFalse();
    assertThat(node.listKeys().join().keyCounts()).containsOnlyKeys(KEY);
    assertRejected(node("b").keyFile(file), "key and keyFile must not both be given");
  }

  @Test
  void a_seed_that_is_not_a_host_names_the_artifact_that_supports_it() throws IOException {
    GossipNode running = start(node("running"));
    for (String seed : List.of("mdns", "srv:_gossip._tcp.example.test", "exec:list --token=abc")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> start(GossipNode.builder("a").join(seed)))
          .withMessageContaining("io.paceline:paceline")
          .withMessageNotContaining("abc");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> running.join(List.of(seed)))
          .withMessageContaining("io.paceline:paceline");
    }
  }

  @Test
  void the_remedy_for_a_remote_seed_names_only_the_methods_that_help() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(GossipNode.builder("a").join("192.0.2.1")))
        .withMessageContaining("set keyFile to")
        .withMessageNotContainingAny("--", "set bind", "Paceline.builder");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(node("a").join("192.0.2.1")))
        .withMessageContaining("set bind to")
        .withMessageNotContaining("keyFile");
  }

  /** A process that runs a member until its standard input is closed. */
  static final class OtherProcess {
    public static void main(String[] seeds) throws IOException {
      node("other").join(seeds).start();
      System.in.readAllBytes();
    }

    private OtherProcess() {}
  }

  /** Needs signals. */
  @Test
  @Interop
  void a_process_leaves_when_it_is_terminated() throws IOException {
    DefaultGossipNode a = (DefaultGossipNode) start(node("a"));
    List<String> seen = new CopyOnWriteArrayList<>();
    a.onSerfMembership(event -> seen.add(event.word() + " " + event.member().name()));
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                OtherProcess.class.getName(),
                seedOf(a))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("member-join other"));
      other.toHandle().destroy();
      await().atMost(Duration.ofMinutes(1)).until(() -> seen.contains("member-leave other"));
    } finally {
      other.destroyForcibly();
    }
  }

  private void assertRejected(GossipNode.Builder builder, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(builder))
        .withMessageContaining(reason);
  }

  private static GossipNode.Builder node(String name) {
    return GossipNode.builder(name).profile(GossipProfile.LOCAL).bind("127.0.0.1:0").key(KEY);
  }

  private GossipNode start(GossipNode.Builder builder) throws IOException {
    GossipNode node = builder.start();
    nodes.add(node);
    return node;
  }
}
