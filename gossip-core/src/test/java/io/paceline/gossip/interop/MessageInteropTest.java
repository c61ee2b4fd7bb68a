package io.paceline.gossip.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Interop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exchanges messages with a memberlist peer, which answers in upper case by SendReliable. */
@Timeout(300)
@Interop
final class MessageInteropTest {
  private static final byte[] KEY = new byte[32];

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder; // holds the peer's log, which is kept after a failure

  private final LoopbackNet net = new LoopbackNet();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messages_of_any_size_go_both_ways(boolean encrypted) throws Exception {
    GossipConfig.Builder config = GossipConfig.local("node").bind(net.nextIp(), 7946);
    List<String> options =
        encrypted ? List.of("-key", Base64.getEncoder().encodeToString(KEY)) : List.of();
    try (MemberlistPeer peer = MemberlistPeer.start("peer", net.nextIp(), folder, options);
        DefaultGossipNode node =
            DefaultGossipNode.start((encrypted ? config.key(KEY) : config).build())) {
      BlockingQueue<String> received = new LinkedBlockingQueue<>();
      node.onMessage((sender, payload) -> received.add(sender + ": " + payload.utf8()));
      node.join(List.of(peer.seed())).join();
      peer.awaitMembers("node", "peer");
      MixedCluster.awaitStatus(node, "peer", MemberStatus.ALIVE);

      for (String text : List.of("hello", "", "x".repeat(1 << 20))) {
        node.send("peer", Bytes.utf8(text)).join();
        assertThat(received.take()).isEqualTo("peer: " + text.toUpperCase(Locale.ROOT));
      }

      // The peer does not understand batches, so it must get a burst one message at a time.
      List<String> burst = List.of("1", "2", "3", "4");
      burst.stream()
          .map(text -> node.send("peer", Bytes.utf8(text)))
          .toList()
          .forEach(CompletableFuture::join);
      await().atMost(Duration.ofMinutes(1)).until(() -> received.size() == burst.size());
      assertThat(received).containsOnly("peer: 1", "peer: 2", "peer: 3", "peer: 4");
    }
  }
}
