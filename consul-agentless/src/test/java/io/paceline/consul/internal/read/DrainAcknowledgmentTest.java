package io.paceline.consul.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.consul.internal.client.FailoverClient;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.gossip.FakeCluster;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.VirtualDriver;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member b has the only instance of web, on port 80. The reader answers from Consul. */
class DrainAcknowledgmentTest {
  private static final ServiceInstance WEB = InstanceBuilder.of("web").node("b").port(80).build();

  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 1, 1);
  private final VirtualDriver driver = new VirtualDriver(consul, 1);
  private final FakeSource gossip = new FakeSource();
  private final MemorySource published = new MemorySource();
  private ReadEngine reader;

  @BeforeEach
  void readWeb() {
    ReadingProcess.putOfMember(consul, "b", "web");
    gossip.node(
        "b", "10.0.0.1", Map.of(MemberNode.PROTOCOL_TAG, "1", ClusterMember.ACCESS_TAG, "dc1"));
    gossip.instance(WEB);
    FailoverClient servers = driver.servers();
    ServicesInUse inUse = new ServicesInUse(servers.config().idle(), servers::nanoTime);
    inUse.onWatch("web");
    reader = new ReadEngine(servers, inUse, published);
    reader.overlay(
        new GossipOverlay(
            gossip,
            new FakeCluster("a", gossip.serviceCatalog())::member,
            "",
            /* supplies= */ false));
    pass(5_000);
    assertThat(available()).containsExactly(80);
  }

  /** Announces the drain in gossip, and returns the future that its acknowledgment waits for. */
  private CompletableFuture<Void> drain() {
    gossip.instance(InstanceBuilder.from(WEB).drainingUntil(Instant.EPOCH).build());
    reader.onGossipChanged();
    return reader.replacementsRead();
  }

  private List<Integer> available() {
    return published.snapshot().service("web").available().entries().stream()
        .map(ServiceEntry::port)
        .toList();
  }

  private void pass(long millis) {
    consul.time().runFor(Duration.ofMillis(millis));
  }

  @Test
  @Promise("S3")
  void waits_for_a_replacement_that_only_the_servers_know() {
    ReadingProcess.put(consul, "web", 81);

    CompletableFuture<Void> acknowledged = drain();

    assertThat(consul.time().runUntil(acknowledged::isDone, Duration.ofSeconds(1))).isTrue();
    assertThat(available()).containsExactly(81);
  }

  @Test
  @Promise("S3")
  void does_not_wait_if_another_instance_is_available() {
    ReadingProcess.put(consul, "web", 81);
    pass(5_000);

    assertThat(drain()).isDone();
  }

  @Test
  @Promise("S3")
  void stops_waiting_for_a_replacement_once_consul_has_the_withdrawal() {
    CompletableFuture<Void> acknowledged = drain();
    pass(500);
    assertThat(acknowledged).isNotDone();

    consul.put("catalog/deregister", "{Node:paceline-b}");
    pass(500);
    assertThat(acknowledged).isDone();
  }

  @Test
  @Promise("S3")
  void withdrawal_that_never_reaches_consul_delays_acknowledgments_for_two_seconds_in_all() {
    CompletableFuture<Void> acknowledged = drain();
    pass(1_900);
    assertThat(acknowledged).isNotDone();

    pass(200);
    assertThat(acknowledged).isDone();
    assertThat(reader.replacementsRead()).isDone();
  }

  @Test
  @Promise("S3")
  void does_not_wait_during_an_outage() {
    driver.setLink(VirtualDriver.Link.REFUSED);
    pass(60_000);

    assertThat(drain()).isDone();
  }
}
