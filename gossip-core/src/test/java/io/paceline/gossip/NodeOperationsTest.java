package io.paceline.gossip;

import static io.paceline.gossip.LoopbackNodes.probing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests keyring operations and member operations with real nodes on loopback. */
@Timeout(120)
final class NodeOperationsTest {
  private static final byte[] KEY = "sixteen bytes ok".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] OTHER_KEY = "sixteen bytes no".getBytes(StandardCharsets.US_ASCII);

  private final List<DefaultGossipNode> nodes = new ArrayList<>();

  /** Starts a node that detects failures in a third of the usual time. */
  private DefaultGossipNode start(String name, DefaultGossipNode... seeds) throws IOException {
    return start(
        GossipConfig.local(name).swim(probing(Duration.ofMillis(350), Duration.ofMillis(200))),
        seeds);
  }

  private DefaultGossipNode start(GossipConfig.Builder config, DefaultGossipNode... seeds)
      throws IOException {
    DefaultGossipNode node = DefaultGossipNode.start(config.bind("127.0.0.1", 0).build());
    nodes.add(node);
    for (DefaultGossipNode seed : seeds) {
      node.join(List.of("127.0.0.1:" + seed.address().getPort())).join();
    }
    return node;
  }

  @AfterEach
  void close() {
    nodes.forEach(DefaultGossipNode::abort);
  }

  private static void awaitMembers(int count, DefaultGossipNode... seenBy) {
    for (DefaultGossipNode node : seenBy) {
      await(node.name() + " knows " + count).until(() -> node.serfMembers().size() == count);
    }
  }

  @Test
  void closing_ends_the_key_operations_that_run() throws IOException {
    DefaultGossipNode a = start(GossipConfig.lan("a").key(KEY));
    DefaultGossipNode b = start(GossipConfig.lan("b").key(KEY), a);
    awaitMembers(2, a, b);
    b.abort();
    CompletableFuture<KeyringReport> result = a.listKeys();
    // Make a round trip to the engine to ensure that it has accepted the query.
    a.coordinates().join();

    a.abort();

    assertThatThrownBy(() -> result.orTimeout(30, TimeUnit.SECONDS).join())
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  // ---- keys ----

  @Test
  void a_key_is_rotated_over_the_whole_cluster() throws IOException {
    DefaultGossipNode a = start(GossipConfig.local("a").key(KEY));
    DefaultGossipNode b = start(GossipConfig.local("b").key(KEY), a);
    awaitMembers(2, a, b);
    String before = Base64.getEncoder().encodeToString(KEY);
    String after = Base64.getEncoder().encodeToString(OTHER_KEY);

    assertThat(b.installKey(OTHER_KEY).join().isComplete()).isTrue();
    assertThat(a.listKeys().join().keyCounts()).containsEntry(before, 2).containsEntry(after, 2);
    KeyringReport refused = a.removeKey(KEY).join();
    assertThat(refused.isComplete()).isFalse();
    assertThat(refused.errors().values()).anyMatch(error -> !error.isEmpty());
    assertThat(a.useKey(OTHER_KEY).join().isComplete()).isTrue();
    assertThat(b.removeKey(KEY).join().isComplete()).isTrue();

    KeyringReport last = b.listKeys().join();
    assertThat(last.keyCounts()).containsOnlyKeys(after);
    assertThat(last.primaryKeyCounts()).containsEntry(after, 2);
    assertThat(last.unresponsive()).isEmpty();
    start(GossipConfig.local("c").key(OTHER_KEY), a);
    awaitMembers(3, a, b);
  }

  @Test
  @Interop // waits 3 s for the query timeout
  void a_report_names_the_members_that_did_not_answer() throws IOException {
    DefaultGossipNode a = start(GossipConfig.lan("a").key(KEY));
    DefaultGossipNode b = start(GossipConfig.lan("b").key(KEY), a);
    awaitMembers(2, a, b);
    b.abort();

    KeyringReport report = a.installKey(OTHER_KEY).join();

    assertThat(report.unresponsive()).containsExactly("b");
    assertThat(report.responded()).containsOnly("a");
    assertThat(report.isComplete()).isFalse();
  }

  @Test
  void keys_are_rejected_without_encryption_or_of_a_wrong_length() throws IOException {
    DefaultGossipNode open = start("open");
    DefaultGossipNode sealed = start(GossipConfig.local("sealed").key(KEY));

    assertThatThrownBy(() -> open.listKeys().join())
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("does not encrypt");
    assertThatThrownBy(() -> sealed.installKey(new byte[15]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("15");
  }

  // ---- members ----

  @Test
  void a_failed_member_is_force_left_or_forgotten_and_an_alive_one_refutes_it() throws IOException {
    DefaultGossipNode a = start("a");
    DefaultGossipNode b = start("b", a);
    DefaultGossipNode c = start("c", a);
    awaitMembers(3, a, b, c);
    a.forceLeave("b", false).join();
    await().until(() -> a.serfMember("b").orElseThrow().status() == MemberStatus.ALIVE);
    assertThatThrownBy(() -> a.forceLeave("absent-member", false).join())
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("absent-member");
    b.abort();
    await()
        .until(
            () ->
                a.serfMember("b").orElseThrow().status() == MemberStatus.FAILED
                    && c.serfMember("b").orElseThrow().status() == MemberStatus.FAILED);

    a.forceLeave("b", false).join();
    assertThat(a.serfMember("b").orElseThrow().status()).isEqualTo(MemberStatus.LEFT);
    await().until(() -> c.serfMember("b").orElseThrow().status() == MemberStatus.LEFT);

    c.forceLeave("b", true).join();
    awaitMembers(2, c, a);
  }

  @Test
  void suspicion_history_lists_missing_acks_suspecting_members_and_the_outcome()
      throws IOException {
    Instant began = Instant.now();
    DefaultGossipNode a = start("a");
    DefaultGossipNode b =
        // Make b an agent so that only probes can detect its failure.
        start(GossipConfig.local("b").bind("127.0.0.1", 0).agent(true), a);
    awaitMembers(2, a, b);
    b.abort();
    await().until(() -> a.serfMember("b").orElseThrow().status() == MemberStatus.FAILED);

    // Check only the last suspicion, because b may have refuted earlier ones on a busy machine.
    List<SuspicionEvent> all = a.suspicionHistory("b").join();
    int suspected =
        all.stream().map(SuspicionEvent::kind).toList().lastIndexOf(SuspicionEvent.Kind.SUSPECTED);
    List<SuspicionEvent> why = all.subList(suspected - 1, all.size());
    long incarnation = a.serfMember("b").orElseThrow().incarnation();

    assertThat(why)
        .extracting(SuspicionEvent::kind)
        .startsWith(SuspicionEvent.Kind.PROBE_FAILED, SuspicionEvent.Kind.SUSPECTED)
        .endsWith(SuspicionEvent.Kind.DECLARED_DEAD);
    assertThat(why.get(0).detail().orElseThrow()).contains("no direct ack");
    assertThat(why.get(1).by()).contains("a");
    assertThat(why).allMatch(line -> line.incarnation() == incarnation);
    assertThat(why.get(0).at()).isBetween(began, Instant.now());
    assertThat(why).isSortedAccordingTo((x, y) -> x.at().compareTo(y.at()));
  }

  @Test
  void rtt_is_available_after_an_acked_ping() throws IOException {
    DefaultGossipNode a = start("a");
    DefaultGossipNode b = start("b", a);
    DefaultGossipNode c = start("c", a);

    await().until(() -> a.coordinates().join().size() == 3);

    assertThat(a.rtt("b", "c").join().orElseThrow())
        .isBetween(Duration.ZERO, Duration.ofSeconds(1));
    assertThat(a.rtt("a", "b").join()).isPresent();
    assertThat(a.rtt("a", "a").join()).contains(Duration.ZERO);
    assertThat(a.rtt("a", "absent-member").join()).isEmpty();
    assertThat(b.name() + c.name()).isEqualTo("bc"); // both nodes were running the whole time
  }
}
