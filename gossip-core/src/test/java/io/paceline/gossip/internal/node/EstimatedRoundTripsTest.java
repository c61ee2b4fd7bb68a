package io.paceline.gossip.internal.node;

import static io.paceline.gossip.LoopbackNodes.probing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.gossip.internal.message.Coordinate;
import io.paceline.gossip.internal.message.Vector;
import io.paceline.gossip.internal.node.EstimatedRoundTrips.Distances;
import io.paceline.testing.DelayingUdpProxy;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class EstimatedRoundTripsTest {
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(350);
  private static final Duration EAGER = Duration.ofMillis(400);

  /**
   * A probe interval that effectively disables the far member's probes. They would bypass the proxy
   * and make the RTT asymmetric, so the three members' coordinates would never converge.
   */
  private static final Duration RARE = Duration.ofHours(1);

  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<CompletableFuture<Distances>> asked = new ArrayList<>();
  private final AtomicLong now = new AtomicLong(-5);
  private final EstimatedRoundTrips ofAll =
      new EstimatedRoundTrips(
          "local",
          () -> {
            asked.add(new CompletableFuture<>());
            return asked.get(asked.size() - 1);
          },
          now::get);
  private final RoundTrips estimates = ofAll.from("a");

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  void estimates_do_not_block_and_read_the_engine_at_most_once_a_second() {
    assertThat(estimates.seconds("b")).isNaN();
    assertThat(estimates.seconds("b")).isNaN();
    asked.get(0).complete(at(3));
    now.addAndGet(999_999_999);
    assertThat(estimates.seconds("b")).isEqualTo(0.003);
    assertThat(ofAll.from("b").seconds("a")).isEqualTo(0.003);
    assertThat(estimates.seconds("a")).isZero();
    assertThat(estimates.seconds("stranger")).isNaN();
    assertThat(ofAll.from("stranger").seconds("a")).isNaN();
    assertThat(ofAll.from("stranger").seconds("stranger")).isNaN();
    assertThat(asked).hasSize(1);

    now.addAndGet(1);
    assertThat(estimates.seconds("b")).isEqualTo(0.003);
    asked.get(1).complete(at(4));
    assertThat(estimates.seconds("b")).isEqualTo(0.004);
    assertThat(asked).hasSize(2);
  }

  @Test
  void the_local_member_trusts_only_its_measurements() {
    asked.get(0).complete(at(3));
    RoundTrips fromHere = ofAll.from("local");

    assertThat(fromHere.seconds("a")).isEqualTo(0.08);
    assertThat(fromHere.seconds("b")).isNaN();
    assertThat(fromHere.seconds("local")).isZero();
    assertThat(ofAll.from("a").seconds("local")).isEqualTo(0.08);
  }

  @Test
  void a_closed_node_keeps_its_last_estimates() {
    assertThat(estimates.seconds("b")).isNaN();
    asked.get(0).complete(at(3));
    now.addAndGet(Duration.ofSeconds(2).toNanos());
    assertThat(estimates.seconds("b")).isEqualTo(0.003);
    asked.get(1).completeExceptionally(new IllegalStateException("the node is closed"));
    assertThat(estimates.seconds("b")).isEqualTo(0.003);
  }

  @Test
  @Interop // the proxy needs additional loopback addresses
  void a_chooser_prefers_the_instance_with_the_lower_rtt() throws Exception {
    // Use a delay far greater than any latency that a busy machine might add.
    DelayingUdpProxy proxy = new DelayingUdpProxy(Duration.ofMillis(200));
    open.add(proxy);
    DefaultGossipNode a =
        start(GossipConfig.local("a").bind("127.0.0.1", 0).swim(probing(EAGER, PROBE_TIMEOUT)));
    DefaultGossipNode near =
        start(GossipConfig.local("near").bind("127.0.0.1", 0).swim(probing(EAGER, PROBE_TIMEOUT)));
    DefaultGossipNode far =
        start(
            GossipConfig.local("far")
                .bind(DelayingUdpProxy.END, proxy.port())
                .advertise(DelayingUdpProxy.BEGIN, proxy.port())
                .swim(probing(RARE, PROBE_TIMEOUT)));
    // Join the far member first. Otherwise its coordinate could settle exactly between the other
    // two, which is a local minimum for Vivaldi.
    joinAndRegister(far, a);
    await().until(() -> a.roundTrips("far").seconds("a") > 0.1);
    joinAndRegister(near, a);
    ServiceChooser web = ServiceChooser.builder(a.catalog(), "web").near(true).build();

    await().until(() -> a.catalog().lookup("web").entries().size() == 2);
    await().until(() -> nodes(web.selection().entries()).equals(List.of("near")));

    RoundTrips roundTrips = a.roundTrips("a");
    RoundTrips fromFar = a.roundTrips("far");
    // Retry the assertions, because delayed pings on a busy machine distort coordinates and can
    // cause false failures.
    await()
        .untilAsserted(
            () -> {
              double toFar = roundTrips.seconds("far");
              double toNear = roundTrips.seconds("near");
              assertThat(toFar).isGreaterThan(toNear + 0.005);
              assertThat(fromFar.seconds("far")).isZero();
              assertThat(fromFar.seconds("near")).isGreaterThan(toNear + 0.005);
              assertThat(
                      nodes(
                          a.catalog().lookup("web").entries().stream()
                              .sorted(roundTrips.nearestFirst(one -> one.node().name()))
                              .toList()))
                  .containsExactly("near", "far");
            });
    assertThat(roundTrips.seconds("a")).isZero();
    near.abort();
    await().until(() -> nodes(web.selection().entries()).equals(List.of("far")));
  }

  /**
   * Returns coordinates that place member a at the origin and member b the given number of
   * milliseconds away. The local member is at the origin too, but has measured 80 ms to member a.
   */
  private static Distances at(int millis) {
    double[] b = new double[8];
    b[0] = millis / 1e3;
    return new Distances(
        Map.of("a", 80_000_000L),
        Map.of(
            "local",
            new Coordinate(Vector.of(new double[8]), 1, 0, 0),
            "a",
            new Coordinate(Vector.of(new double[8]), 1, 0, 0),
            "b",
            new Coordinate(Vector.of(b), 1, 0, 0)));
  }

  private static void joinAndRegister(DefaultGossipNode node, DefaultGossipNode seed) {
    node.join(List.of("127.0.0.1:" + seed.address().getPort())).join();
    node.registry().registerAsync(ServiceInstance.builder("web").port(80).build()).join();
  }

  private DefaultGossipNode start(GossipConfig.Builder config) throws IOException {
    DefaultGossipNode node = DefaultGossipNode.start(config.build());
    open.add(node::abort);
    return node;
  }

  private static List<String> nodes(List<ServiceEntry> entries) {
    return entries.stream().map(entry -> entry.node().name()).toList();
  }
}
