package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the metrics of real nodes, both directly and through a Micrometer registry. */
@Timeout(120)
final class MemberMetersTest {

  private final List<GossipNode> nodes = new ArrayList<>();

  private GossipNode start(String name) throws IOException {
    return start(GossipConfig.local(name));
  }

  private GossipNode start(GossipConfig.Builder config) throws IOException {
    GossipNode node = DefaultGossipNode.start(config.bind("127.0.0.1", 0).build());
    nodes.add(node);
    return node;
  }

  @AfterEach
  void close() {
    nodes.forEach(GossipNode::abort);
  }

  private static long metric(GossipNode node, String name, Map<String, String> tags) {
    return node.metrics().join().stream()
        .filter(metric -> metric.name().equals(name) && metric.tags().equals(tags))
        .mapToLong(Metric::value)
        .findFirst()
        .orElse(0);
  }

  @Test
  void metrics_cover_members_probes_traffic_and_faults() throws IOException {
    GossipNode a = start("a");
    GossipNode b = start("b");
    b.join(List.of("127.0.0.1:" + a.address().getPort())).join();
    b.fireEvent("deploy", Bytes.EMPTY).join();
    try (DatagramSocket stranger = new DatagramSocket()) {
      stranger.send(new DatagramPacket(new byte[] {99}, 1, a.address()));
    }

    await()
        .untilAsserted(
            () -> {
              assertThat(metric(a, "paceline.gossip.members", Map.of("status", "alive")))
                  .isEqualTo(2);
              assertThat(metric(a, "paceline.gossip.swim.events", Map.of("event", "probes_acked")))
                  .isPositive();
              assertThat(metric(a, "paceline.gossip.round.trip", Map.of())).isPositive();
              assertThat(metric(a, "paceline.gossip.round.trip", Map.of("le", "+Inf")))
                  .isPositive();
              assertThat(metric(a, "paceline.gossip.user.events", Map.of())).isEqualTo(1);
              assertThat(
                      metric(
                          a,
                          "paceline.gossip.faults",
                          Map.of("kind", "malformed packet: UNKNOWN_TYPE")))
                  .isEqualTo(1);
            });
    for (String direction : List.of("in", "out")) {
      Map<String, String> way = Map.of("direction", direction);
      long packets = metric(a, "paceline.gossip.packets", way);
      assertThat(packets).isPositive();
      assertThat(metric(a, "paceline.gossip.packet.bytes", way)).isGreaterThan(packets);
      assertThat(metric(a, "paceline.gossip.stream.bytes", way)).isPositive();
      assertThat(
              metric(
                  a,
                  "paceline.gossip.messages",
                  Map.of("direction", direction, "type", "push_pull")))
          .isPositive();
    }
    assertThat(metric(b, "paceline.gossip.push.pulls", Map.of("result", "merged"))).isPositive();
  }

  @Test
  void a_registry_includes_metrics_that_are_added_later() throws IOException {
    GossipNode a = start("a");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();

    new MemberMeters("a", a::metrics).bindTo(registry);

    assertThat(registry.getMeters()).hasSameSizeAs(a.metrics().join());
    assertThat(registry.get("paceline.gossip.members").tag("status", "alive").gauge().value())
        .isEqualTo(1);
    try (DatagramSocket stranger = new DatagramSocket()) {
      stranger.send(new DatagramPacket(new byte[] {99}, 1, a.address()));
    }
    await()
        .until(
            () -> {
              assertThat(registry.get("paceline.gossip.health.score").gauge().value()).isNotNaN();
              return registry.find("paceline.gossip.faults").functionCounter() != null;
            });
    assertThat(registry.get("paceline.gossip.faults").tag("node", "a").functionCounter().count())
        .isEqualTo(1);

    a.abort();
    assertThat(registry.get("paceline.gossip.members").tag("status", "alive").gauge().value())
        .as("after the end the last values stay")
        .isEqualTo(1);
  }

  @Test
  void round_trips_are_a_timer_and_its_buckets() throws IOException {
    GossipNode a = start("a");
    GossipNode b = start("b");
    b.join(List.of("127.0.0.1:" + a.address().getPort())).join();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new MemberMeters("a", a::metrics).bindTo(registry);

    String name = "paceline.gossip.round.trip";
    await().until(() -> registry.get(name).functionTimer().count() > 0);
    assertThat(registry.get(name).functionTimer().totalTime(TimeUnit.NANOSECONDS)).isPositive();
    assertThat(registry.get(name + ".bucket").tag("le", "+Inf").functionCounter().count())
        .isPositive();
  }

  @Test
  void a_member_that_is_slow_at_startup_still_gets_its_meters() throws IOException {
    GossipNode a = start("a");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Executor late = CompletableFuture.delayedExecutor(1_200, TimeUnit.MILLISECONDS);

    new MemberMeters("a", () -> a.metrics().thenApplyAsync(all -> all, late)).bindTo(registry);

    assertThat(registry.find("paceline.gossip.health.score").gauge()).isNotNull();
  }

  @Test
  void each_registry_gets_all_meters() throws IOException {
    MemberMeters meters = new MemberMeters("a", start("a")::metrics);
    for (SimpleMeterRegistry registry :
        List.of(new SimpleMeterRegistry(), new SimpleMeterRegistry())) {
      meters.bindTo(registry);
      assertThat(registry.get("paceline.gossip.members").tag("status", "alive").gauge().value())
          .isEqualTo(1);
    }
  }

  @Test
  void each_meter_has_the_description_of_its_metric() throws IOException {
    GossipNode a = start("a");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new MemberMeters("a", a::metrics).bindTo(registry);

    for (Metric metric : a.metrics().join()) {
      String name = metric.name() + (metric.kind() == Metric.Kind.BUCKET ? ".bucket" : "");
      assertThat(registry.get(name).meter().getId().getDescription())
          .isNotBlank()
          .isEqualTo(metric.description());
    }
  }
}
