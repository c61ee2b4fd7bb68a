package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node stops, calls listeners and rejects arguments. */
@Timeout(60)
final class NodeContractTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(GossipNode::abort);
  }

  private static GossipConfig.Builder config(String name) {
    return GossipConfig.local(name).bind("127.0.0.1", 0).leaveTimeout(Duration.ofHours(1));
  }

  private GossipNode start(GossipConfig.Builder config) throws IOException {
    GossipNode node = DefaultGossipNode.start(config.build());
    nodes.add(node);
    return node;
  }

  private GossipNode peerOf(GossipNode node) throws IOException {
    GossipNode peer = start(config("peer").join("127.0.0.1:" + node.address().getPort()));
    await().until(() -> node.members().size() == 2 && peer.members().size() == 2);
    return peer;
  }

  private static void awaitLeft(GossipNode observer, String name) {
    await()
        .until(
            () ->
                observer.formerMembers().stream()
                    .anyMatch(
                        member ->
                            member.name().equals(name) && member.status() == MemberStatus.LEFT));
  }

  private static boolean isStopped(GossipNode node) {
    return node.setTags(Map.of()).handle((set, failure) -> failure != null).join();
  }

  @Test
  void close_leaves_gracefully_and_is_idempotent() throws Exception {
    GossipNode a = start(config("a"));
    GossipNode peer = peerOf(a);

    a.close();
    a.close();

    assertThat(isStopped(a)).isTrue();
    awaitLeft(peer, "a");
  }

  @Test
  void abort_does_not_leave_and_a_later_close_does_not_wait() throws Exception {
    GossipNode a = start(config("a"));

    a.abort();
    a.close();

    assertThat(a.localMember().status()).isEqualTo(MemberStatus.ALIVE);
  }

  @Test
  void close_stops_an_unfinished_leave_at_the_timeout() throws Exception {
    GossipNode a = start(config("a").leaveTimeout(Duration.ofNanos(1)));
    peerOf(a).abort();
    CompletableFuture<Void> left = a.leave();

    a.close();

    assertThat(left).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("closed");
  }

  @Test
  void close_before_start_gossip_keeps_the_stored_peers(@TempDir Path directory) throws Exception {
    GossipNode a = start(config("a").dataDir(directory));
    peerOf(a);
    a.abort();

    DefaultGossipNode.bind(config("a").dataDir(directory).build()).close();

    assertThat(directory.resolve("peers")).content().contains("peer");
  }

  @Test
  void a_listener_can_close_the_node() throws Exception {
    GossipNode a = start(config("a"));
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    a.onMembership(
        event -> {
          a.close();
          stopped.complete(isStopped(a));
        });

    assertThat(stopped.get()).isTrue();
    assertThat(a.localMember().status()).isEqualTo(MemberStatus.LEFT);
  }

  @Test
  void close_on_the_event_loop_leaves_in_the_background() throws Exception {
    GossipNode a = start(config("a"));
    GossipNode peer = peerOf(a);

    // The executor is invoked on the event loop, so close() runs there.
    ((DefaultGossipNode) a).onSerfMembership(event -> {}, task -> a.close());

    awaitLeft(peer, "a");
    await().until(() -> isStopped(a));
  }

  @Test
  void invalid_arguments_throw_at_the_call() throws Exception {
    GossipNode a = start(config("a"));

    assertRejected(() -> a.setTags(Map.of("k", "x".repeat(512))), "512");
    assertRejected(() -> a.fireEvent("e", Bytes.wrap(new byte[512])), "512");
    assertRejected(() -> a.setTags(Map.of("pl_v", "9")), "reserved");
    assertRejected(() -> a.send("a", Bytes.wrap(new byte[(1 << 20) + 1])), "1 MiB");
    assertRejected(() -> a.installKey(new byte[3]), "has 3");
    assertRejected(() -> config("a").leaveTimeout(Duration.ofSeconds(-1)).build(), "negative");
    assertRejected(() -> config("a").reconnectTimeout(Duration.ZERO).build(), "positive");
  }

  private static void assertRejected(Runnable call, String words) {
    assertThatIllegalArgumentException().isThrownBy(call::run).withMessageContaining(words);
  }

  @Test
  void join_fails_after_leave() throws Exception {
    GossipNode a = start(config("a"));
    List<String> seeds = List.of("127.0.0.1:" + peerOf(a).address().getPort());

    a.leave().join();

    assertThat(a.join(seeds))
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(IllegalStateException.class)
        .withMessageContaining("has left");
  }
}
