package io.paceline.consul.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.Cause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.MemberNode;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.model.ConsulModel;
import io.paceline.consul.model.ModelServer;
import io.paceline.consul.model.VirtualDriver.Link;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consul has web on port 80, while gossip has it on port 81 of member b. */
class GossipFallbackTest {
  private final ConsulModel consul = new ConsulModel(ConsulModel.newClock(), 3, 1);
  private final FakeSource gossip = new FakeSource();
  private ReadingProcess reader = new ReadingProcess(consul);

  @BeforeEach
  void registerWeb() {
    ReadingProcess.put(consul, "web", 80);
    gossip.node(
        "b", "10.0.0.2", Map.of(MemberNode.PROTOCOL_TAG, "1", ClusterMember.ACCESS_TAG, "dc1"));
    gossip.instance(web(81));
  }

  private static ServiceInstance web(int port) {
    return InstanceBuilder.of("web").id("web-" + port).node("b").port(port).build();
  }

  private void start(Link link) {
    reader.driver.setLink(link);
    reader.catalog.source().fallBackTo(gossip.front(), "");
  }

  private ServiceView load(String service) {
    reader.within(60, () -> !reader.catalog.source().request(service));
    return reader.shown(service);
  }

  private List<Integer> ports() {
    return reader.shown("web").entries().stream().map(ServiceEntry::port).toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSED", "SILENT"})
  @Promise("A1")
  void gossip_is_the_stale_answer_until_consul_replaces_it_without_a_gap(Link outage) {
    start(outage);

    assertThat(load("web").freshness().isStale()).isTrue();
    assertThat(ports()).containsExactly(81);

    reader.driver.setLink(Link.UP);
    reader.within(90, () -> !ports().equals(List.of(81)));
    assertThat(ports()).containsExactly(80);
  }

  @Test
  void
      process_that_starts_during_an_outage_is_ready_and_resolves_the_nodes_by_their_consul_names() {
    start(Link.REFUSED);

    assertThat(load("web").entries().get(0).node().name()).isEqualTo("paceline-b");
    reader.within(1, () -> reader.catalog.snapshot().sourceFreshness().isStale());
    assertThat(reader.catalog.snapshot().nodeFreshness("paceline-b").isStale()).isTrue();
  }

  @Test
  @Promise("A1")
  void answer_follows_gossip_at_once_but_gossip_never_denies_a_service() {
    start(Link.REFUSED);
    load("web");

    gossip.instance(web(82));
    consul.time().runFor(Duration.ofMillis(1));
    assertThat(ports()).containsExactly(81, 82);

    gossip.remove(web(81)).remove(web(82));
    consul.time().runFor(Duration.ofMillis(1));
    assertThat(reader.shown("web").isInconclusive()).isTrue();
    assertThat(load("db").isInconclusive()).isTrue();
  }

  @Test
  @Promise("A1")
  void first_lookup_does_not_wait_until_the_probes_find_that_the_servers_hang() {
    start(Link.UP);
    reader.current("db");
    consul.servers().forEach(server -> server.setFrozen(true));

    reader.within(3, () -> !reader.catalog.source().request("web"));
    assertThat(ports()).containsExactly(81);
  }

  @Test
  @Promise("A1")
  void service_that_was_registered_without_a_quorum_is_found_until_consul_denies_it() {
    start(Link.UP);
    reader.current("db");
    consul.servers().subList(1, 3).forEach(ModelServer::kill);
    reader.pass(60);
    gossip.instance(InstanceBuilder.of("new").node("b").port(1).build());

    assertThat(load("new").entries()).hasSize(1);

    consul.servers().subList(1, 3).forEach(ModelServer::start);
    reader.within(90, () -> reader.shown("new").isAbsent());
  }

  @Test
  void first_lookup_waits_while_gossip_is_loading() {
    gossip.remove(web(81)).freshness(Cause.LOADING.unknown("joining")).pending(true);
    start(Link.REFUSED);
    reader.catalog.source().request("web");
    reader.pass(5);
    assertThat(reader.catalog.source().request("web")).isTrue();
    assertThat(reader.catalog.snapshot().sourceFreshness().isUnknown()).isTrue();

    gossip.instance(web(81)).freshness(Freshness.CURRENT).pending(false);
    load("web");
    assertThat(ports()).containsExactly(81);
  }

  @Test
  @Promise("A1")
  void service_that_consul_has_listed_never_gets_instances_from_gossip() {
    start(Link.UP);
    reader.catalog.retain("web");
    reader.current("web");

    reader.driver.setLink(Link.REFUSED);
    reader.pass(120);
    assertThat(ports()).containsExactly(80);
  }

  @Test
  void multicast_dns_import_is_not_an_answer() {
    gossip.instance(Origin.Kind.MDNS.mark(web(82)));
    start(Link.REFUSED);

    load("web");
    assertThat(ports()).containsExactly(81);
  }

  @ParameterizedTest
  @ValueSource(strings = {"reads-nothing", "deleted"})
  @Promise("C1")
  void refusal_is_not_an_outage_and_outlasts_one(String token) {
    consul.setToken("reads-nothing", "");
    reader = new ReadingProcess(consul, ConsulToken.of(token));
    start(Link.UP);
    reader.catalog.retain("web");

    for (Link link : List.of(Link.UP, Link.REFUSED)) {
      reader.driver.setLink(link);
      assertThat(consul.time().runUntil(() -> !ports().isEmpty(), Duration.ofMinutes(1))).isFalse();
    }
  }
}
