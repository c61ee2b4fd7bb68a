package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests draining and its acknowledgements over real sockets. */
final class NodeDrainTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();

  private final List<DefaultGossipNode> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    nodes.forEach(GossipNode::abort);
  }

  private static GossipConfig.Builder config(String name) {
    return GossipConfig.lan(name).bind("127.0.0.1", 0);
  }

  private DefaultGossipNode start(GossipConfig.Builder config) throws IOException {
    DefaultGossipNode node = DefaultGossipNode.start(config.build());
    nodes.add(node);
    return node;
  }

  private DefaultGossipNode peerOf(DefaultGossipNode owner) throws IOException {
    DefaultGossipNode peer = start(config("peer"));
    owner.registry().registerAsync(WEB).join();
    peer.join(List.of("127.0.0.1:" + owner.address().getPort())).join();
    await().until(() -> !peer.catalog().lookupRegistered("web").isEmpty());
    await().until(() -> owner.catalog().snapshot().freshness().isCurrent());
    return peer;
  }

  private static boolean drains(CatalogSnapshot catalog) {
    return catalog.service("web").entries().stream()
        .anyMatch(entry -> entry.instance().drainingUntil().isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Promise("S3")
  void a_drain_waits_for_the_listeners_of_peers_and_of_the_owner(boolean atOwner)
      throws IOException {
    DefaultGossipNode owner = start(config("owner"));
    DefaultGossipNode peer = peerOf(owner);
    CompletableFuture<Void> awaited = new CompletableFuture<>();
    CompletableFuture<Void> delivered = new CompletableFuture<>();
    // Use a SourceListener because, unlike a plain listener, it can detect when the drain starts
    // waiting for it.
    SourceListener listener =
        new SourceListener(
            () -> {},
            () -> {
              awaited.complete(null);
              return delivered;
            });
    (atOwner ? owner : peer).catalog().source().subscribe(listener);

    CompletableFuture<Acknowledgements> drain = owner.registry().drain("web", MINUTE);
    CompletableFuture.anyOf(awaited, drain).join();
    assertThat(drain).isNotDone();

    delivered.complete(null);
    assertThat(drain.join()).isEqualTo(Acknowledgements.of(1, List.of()));
  }

  @Test
  void a_blocked_listener_does_not_withhold_the_acknowledgement() throws IOException {
    DefaultGossipNode owner = start(config("owner"));
    peerOf(owner).catalog().watchAll(snapshot -> {}, neverRun -> {});

    assertThat(owner.registry().drain("web", MINUTE).join().isComplete()).isTrue();
  }

  @Test
  void a_node_that_has_not_found_its_cluster_reports_that() throws IOException {
    DefaultGossipNode owner = start(config("owner").join("127.0.0.1:1"));
    owner.registry().registerAsync(WEB).join();

    assertThat(owner.registry().drainAll().join().missing())
        .containsExactly("members that are out of reach");
  }

  @Test
  @Promise("S3")
  void close_drains_before_it_leaves() throws IOException {
    DefaultGossipNode owner = start(config("owner").leaveTimeout(MINUTE));
    DefaultGossipNode peer = peerOf(owner);
    CompletableFuture<MemberStatus> whenDrained = new CompletableFuture<>();
    // This hook runs before the peer acknowledges the drain. With a plain listener, the peer would
    // only wait half a second.
    Supplier<CompletableFuture<Void>> beforeAck =
        () -> {
          if (drains(peer.catalog().snapshot())) {
            whenDrained.complete(peer.member("owner").orElseThrow().status());
          }
          return CompletableFuture.completedFuture(null);
        };
    peer.catalog().source().subscribe(new SourceListener(() -> {}, beforeAck));

    owner.close();

    assertThat(whenDrained).isCompletedWithValue(MemberStatus.ALIVE);
  }

  @Test
  void the_drain_of_all_services_covers_later_ones_and_ends_with_the_process(@TempDir Path data)
      throws IOException {
    DefaultGossipNode first = start(config("owner").agent(true).dataDir(data));
    first.registry().drainAll().join();
    first.registry().registerAsync(WEB).join();
    assertThat(drains(first.catalog().snapshot())).isTrue();
    first.close();

    DefaultGossipNode second = start(config("owner").agent(true).dataDir(data));

    assertThat(second.catalog().lookupRegistered("web").entries()).hasSize(1);
    assertThat(drains(second.catalog().snapshot())).isFalse();
  }
}
