package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.catalog.registry.ServiceRegistration;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.cluster.ClusterMember;
import io.paceline.consul.internal.reap.DeadPeerReaper;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.internal.wiring.ConsulIntegration;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests complete members with real sockets on 127.0.0.1. */
class PacelineTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String UNREACHABLE_CONSUL = "127.0.0.1:1";

  @Test
  void dns_answers_with_the_service_of_a_peer_until_that_closes() throws Exception {
    try (Paceline a = member(gossip("a").tag("dc", "east")).start()) {
      try (Paceline b = member(gossip("b").tag("dc", "east").join(address(a))).start()) {
        b.registry().registerAsync(ServiceInstance.builder("web").port(8080).build()).join();
        eventually(() -> srv(a, "web").equals(List.of("b.node.east.consul.:8080")));
        assertThat(a.catalog().lookup("consul").entries()).as("the members").hasSize(2);
      }
      eventually(
          () ->
              PacelineInternals.runtime(a).gossipNode().serfMember("b").orElseThrow().status()
                  == MemberStatus.LEFT);
      eventually(() -> srv(a, "web").isEmpty());
    }
  }

  @Test
  void metrics_cover_every_component_that_runs_and_no_other() throws Exception {
    InetAddress down = InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 77});
    try (Paceline onLink =
            member(gossip("a"))
                .mdns(mdns -> mdns.links(List.of(down)).publish(List.of("*")))
                .start();
        Paceline withoutGossip = Paceline.builder().consul(UNREACHABLE_CONSUL).start()) {
      assertThat(measuredComponents(onLink))
          .contains("gossip", "catalog", "dns", "mdns")
          .doesNotContain("consul");
      assertThat(measuredComponents(withoutGossip)).containsOnly("consul");
    }
  }

  private static List<String> measuredComponents(Paceline member) {
    return member.metrics().join().stream().map(metric -> metric.name().split("\\.")[1]).toList();
  }

  @Test
  void service_that_consul_would_reject_fails_at_the_call_and_alone() throws Exception {
    try (Paceline a = member(gossip("a")).consul(UNREACHABLE_CONSUL).prepare()) {
      for (Map<String, String> meta :
          List.of(
              Map.of("k".repeat(129), "1"),
              Map.of("consul-role", "1"),
              Map.of("k", "é".repeat(300)))) {
        var bad =
            a.registry().registerAsync(ServiceInstance.builder("bad").port(0).meta(meta).build());
        a.registry().registerAsync(ServiceInstance.builder("web").port(0).build()).join();
        assertThat(bad).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("Consul");
      }
      assertThat(a.registry().registrations())
          .extracting(ServiceInstance::id)
          .containsExactly("web");
    }
  }

  @Test
  @Interop // waits 3 s for the failure detector
  void peers_see_a_shutdown_as_a_failure() throws Exception {
    try (Paceline a = member(gossip("a")).start();
        Paceline b = member(gossip("b").join(address(a))).start()) {
      eventually(() -> PacelineInternals.runtime(a).gossipNode().serfMember("b").isPresent());
      b.abort();
      eventually(
          () ->
              PacelineInternals.runtime(a).gossipNode().serfMember("b").orElseThrow().status()
                  == MemberStatus.FAILED);
    }
  }

  @Test
  void prepared_member_answers_dns_but_neither_joins_nor_registers() throws Exception {
    try (Paceline a = member(gossip("a")).start();
        Paceline b = member(gossip("b").join(address(a))).consul(UNREACHABLE_CONSUL).prepare()) {
      ConsulIntegration consul = PacelineInternals.runtime(b).consul().orElseThrow();
      assertThat(srv(b, "web")).isEmpty();
      assertThat(PacelineInternals.runtime(a).gossipNode().serfMember("b")).isEmpty();
      assertThat(consul.registration()).isEmpty();

      b.activate();
      assertThat(consul.registration()).isPresent();
      eventually(() -> PacelineInternals.runtime(a).gossipNode().serfMember("b").isPresent());
      assertThat(PacelineInternals.runtime(a).gossipNode().serfMember("b").orElseThrow().tags())
          .containsEntry("dc", "dc1")
          .containsEntry(ClusterMember.ACCESS_TAG, "dc1");
      assertThatIllegalStateException().isThrownBy(b::activate);
      // Abort, because a graceful leave would wait for the unreachable Consul server.
      b.abort();
    }
  }

  @Test
  void member_that_keeps_its_name_in_consul_tells_its_peers() throws Exception {
    try (Paceline a =
        member(gossip("a"))
            .consul(UNREACHABLE_CONSUL)
            .consul(consul -> consul.keepName(true))
            .start()) {
      ConsulIntegration consul = PacelineInternals.runtime(a).consul().orElseThrow();
      assertThat(consul.nodeInCatalog()).contains("a");
      assertThat(PacelineInternals.runtime(a).gossipNode().serfMember("a").orElseThrow().tags())
          .containsKey("pl_keep");
      a.abort();
    }
  }

  @Test
  void failed_start_releases_the_ports_and_is_not_seen_by_peers() throws Exception {
    try (Paceline a = member(gossip("a")).start()) {
      GossipConfig.Builder b = gossip("b").bind("127.0.0.1", Ports.free()).join(address(a));
      int taken = a.dnsAddress().orElseThrow().getPort();
      assertThatThrownBy(member(b).consul(UNREACHABLE_CONSUL).dns(taken)::start)
          .isInstanceOf(BindException.class);
      assertThat(PacelineInternals.runtime(a).gossipNode().serfMember("b")).isEmpty();

      try (Paceline again = member(b).start()) {
        eventually(() -> PacelineInternals.runtime(again).gossipNode().serfMember("a").isPresent());
      }
    }
  }

  @Test
  void closed_member_cannot_be_started() throws IOException {
    Paceline prepared = member(gossip("a")).prepare();
    prepared.close();
    assertThatIllegalStateException().isThrownBy(prepared::activate);
  }

  @Test
  void a_drain_waits_for_the_listeners_of_a_peers_catalog() throws IOException {
    try (Paceline a = member(gossip("a").leaveTimeout(Duration.ZERO)).start();
        Paceline b = member(gossip("b").leaveTimeout(Duration.ZERO).join(address(a))).start()) {
      a.register("web", 8080);
      eventually(() -> !b.catalog().lookup("web").isEmpty());
      CompletableFuture<ServiceView> awaited = new CompletableFuture<>();
      CompletableFuture<Void> delivered = new CompletableFuture<>();
      // Use a source listener, because a plain listener can't tell when the drain is waiting for
      // it.
      SourceListener listener =
          new SourceListener(
              () -> {},
              () -> {
                awaited.complete(b.catalog().lookup("web"));
                return delivered;
              });
      PacelineInternals.runtime(b).catalog().source().subscribe(listener);

      CompletableFuture<?> drain = a.registry().drainAll();
      CompletableFuture.anyOf(awaited, drain).join();
      assertThat(drain).isNotDone();
      assertThat(awaited.join().entries().get(0).instance().drainingUntil()).isPresent();

      delivered.complete(null);
      assertThat(drain).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  @Interop
  void services_pass_between_dns_and_consul_until_it_is_closed() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      consul.put("/v1/agent/service/register", "{\"Name\":\"legacy\",\"Port\":70}");
      try (Paceline a = member(gossip("a")).consul(consul.http()).start()) {
        a.registry().registerAsync(ServiceInstance.builder("web").port(8080).build()).join();
        eventually(() -> consul.get("/v1/health/service/web?passing").contains("paceline-a"));
        assertThat(a.registry().drain("web", TIMEOUT).join().isComplete()).isTrue();
        assertThat(consul.get("/v1/health/service/web?passing")).isEqualToIgnoringWhitespace("[]");
        a.registry().registerAsync(ServiceInstance.builder("web").port(8080).build()).join();
        assertThat(a.registry().acknowledged().join().received()).isEqualTo(1);
        assertThat(consul.get("/v1/health/service/web?passing")).contains("paceline-a");
        eventually(() -> srv(a, "legacy").toString().contains(":70"));
        assertThat(
                PacelineInternals.runtime(a)
                    .consul()
                    .orElseThrow()
                    .registrar()
                    .orElseThrow()
                    .registerNode())
            .succeedsWithin(TIMEOUT)
            .isEqualTo(true);
      }
      assertThat(consul.get("/v1/catalog/node/paceline-a")).isEqualToIgnoringWhitespace("null");
    }
  }

  @Test
  @Interop
  void program_gets_a_node_with_its_first_service_and_can_wait_for_consuls_verdict()
      throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Paceline a = Paceline.builder().node("a").consul(consul.http()).start();
        Paceline b = Paceline.builder().node("b").consul(consul.http()).start()) {
      a.catalog().load("consul").join();
      assertThat(consul.get("/v1/catalog/nodes")).doesNotContain("paceline-a");
      a.awaitConsul(a.register("web", 8080), TIMEOUT);
      assertThat(consul.get("/v1/health/service/web?passing")).contains("paceline-a");

      consul.put(
          "/v1/catalog/register",
          "{\"Node\":\"paceline-b\",\"Address\":\"10.0.0.9\",\"NodeMeta\":{\"gossip\":\"other\"}}");
      assertThatThrownBy(() -> b.awaitConsul(b.register("web", 8081), TIMEOUT))
          .isInstanceOf(ConsulException.class)
          .hasMessageContaining("belongs to another process");
    }
  }

  @Test
  @Interop
  void external_node_with_the_kept_name_is_reported_with_its_own_remedy() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      consul.put("/v1/catalog/register", "{\"Node\":\"app\",\"Address\":\"10.0.0.9\"}");
      Paceline.Builder builder = Paceline.builder().node("app").consul(consul.http());

      try (Paceline app = builder.consul(c -> c.keepName(true)).start()) {
        app.register("orders", 8080);
        ConsulIntegration status = PacelineInternals.runtime(app).consul().orElseThrow();

        eventually(() -> status.problem().orElse("").contains("deregister that node"));
      }
    }
  }

  @Test
  @Interop
  void of_two_programs_with_one_name_the_earlier_reports_the_conflict_and_later_takes_over()
      throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Paceline first = Paceline.builder().node("app").consul(consul.http()).start()) {
      ServiceRegistration orders = first.register("orders", 8080);
      first.awaitConsul(orders, TIMEOUT);
      ConsulIntegration status = PacelineInternals.runtime(first).consul().orElseThrow();

      try (Paceline second = Paceline.builder().node("app").consul(consul.http()).start()) {
        second.awaitConsul(second.register("billing", 8081), TIMEOUT);

        eventually(() -> status.problem().orElse("").contains("same name"));
        assertThatThrownBy(() -> first.awaitConsul(orders, TIMEOUT))
            .isInstanceOf(ConsulException.class)
            .hasMessageContaining("another process with the same name");
        eventually(() -> !first.catalog().lookup("billing").isEmpty());
      }

      eventually(() -> status.problem().isEmpty());
      assertThat(consul.get("/v1/health/service/orders?passing")).contains("paceline-app");
    }
  }

  @Test
  @Interop
  void survivor_marks_the_services_of_a_failed_peer_critical_in_consul() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev();
        Paceline a = member(gossip("a")).consul(consul.http()).start();
        Paceline b = member(gossip("b").join(address(a))).consul(consul.http()).start()) {
      b.register("web", 8080);
      eventually(() -> consul.get("/v1/health/service/web?passing").contains("paceline-b"));
      eventually(() -> PacelineInternals.runtime(a).gossipNode().serfMember("b").isPresent());

      b.abort();
      DeadPeerReaper reaper =
          PacelineInternals.runtime(a).consul().orElseThrow().reaper().orElseThrow();
      eventually(() -> reaper.counts().markedCritical() == 1);
      assertThat(consul.get("/v1/health/service/web?passing")).isEqualToIgnoringWhitespace("[]");
    }
  }

  private static GossipConfig.Builder gossip(String name) {
    return GossipConfig.local(name).bind("127.0.0.1", 0);
  }

  private static Paceline.Builder member(GossipConfig.Builder gossip) {
    return PacelineInternals.customizeGossip(Paceline.builder(), defaults -> gossip).dns(0);
  }

  private static String address(Paceline member) {
    return "127.0.0.1:" + member.gossip().orElseThrow().address().getPort();
  }

  /** Queries the member for the service's SRV records and returns their targets and ports. */
  private static List<String> srv(Paceline member, String service) throws IOException {
    SimpleResolver resolver = new SimpleResolver(member.dnsAddress().orElseThrow());
    resolver.setTimeout(TIMEOUT);
    Name name = Name.fromString(service + ".service.consul.");
    Message response = resolver.send(Message.newQuery(Record.newRecord(name, Type.SRV, DClass.IN)));
    return response.getSection(Section.ANSWER).stream()
        .map(SRVRecord.class::cast)
        .map(srv -> srv.getTarget() + ":" + srv.getPort())
        .toList();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().until(condition);
  }
}
