package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.consul.AgentlessRegistration;
import io.paceline.consul.ConsulConfig;
import io.paceline.consul.ConsulServers;
import io.paceline.dns.DnsConfig;
import io.paceline.dns.DnsServer;
import io.paceline.gossip.GossipNode;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.EventLoopKiller;
import io.paceline.testing.Ports;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every entry point stops visibly if one of its event loops dies. */
@Timeout(300)
@Isolated // finds threads by their names
class LostThreadTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();

  private final String unreachable = "127.0.0.1:" + Ports.free();

  @Promise("S7")
  @ParameterizedTest
  @ValueSource(
      strings = {"paceline-a-engine", "paceline-a-streams", "paceline-a-probes", "paceline-dns"})
  void a_member_stops_and_closes_its_ports(String thread) throws Exception {
    try (Paceline member = Paceline.builder().node("a").bind("127.0.0.1:0").dns(0).start()) {
      GossipNode node = member.gossip().orElseThrow();
      member.register(WEB, checkOf(node.address().getPort()));
      await().until(() -> !member.catalog().lookup("web").isEmpty());

      EventLoopKiller.kill(thread);

      assertStopped(member.catalog(), thread);
      assertStopped(node.catalog(), thread);
      assertThatThrownBy(() -> member.register("db", 81)).hasMessageContaining(thread);
      assertThatThrownBy(node.send("a", Bytes.EMPTY)::join)
          .hasRootCauseInstanceOf(IllegalStateException.class);
      assertFree(node.address());
      assertFree(member.dnsAddress().orElseThrow());
    }
  }

  @Test
  void a_member_stops_with_its_consul_client() throws Exception {
    try (Paceline member =
        Paceline.builder().node("a").bind("127.0.0.1:0").dc("dc1").consul(unreachable).start()) {
      member.register(WEB);

      EventLoopKiller.kill("paceline-consul-io");

      assertStopped(member.catalog(), "paceline-consul-io");
      assertFree(member.gossip().orElseThrow().address());
    }
  }

  @Test
  void a_member_stops_only_if_running_out_of_memory_aborts_its_own_work() throws Exception {
    try (Paceline member = Paceline.builder().node("a").dc("dc1").consul(unreachable).start()) {
      Runnable oversized =
          () -> {
            throw new OutOfMemoryError("Java heap space");
          };
      AtomicInteger views = new AtomicInteger();
      member
          .catalog()
          .watch(
              "web",
              view -> {
                views.addAndGet(view.entries().size());
                oversized.run();
              });
      member.register(WEB);
      await().until(() -> views.get() > 0);
      assertThat(member.catalog().lookup("web").entries()).hasSize(1);

      PacelineInternals.runtime(member)
          .consul()
          .orElseThrow()
          .servers()
          .client()
          .driver()
          .execute(oversized);

      await()
          .untilAsserted(
              () ->
                  assertThatIllegalStateException()
                      .isThrownBy(() -> member.catalog().lookup("web"))
                      .withMessageContaining("out of memory"));
    }
  }

  @Test
  void a_client_of_agents_stops() throws Exception {
    try (Paceline client = Paceline.builder().node("a").agent(unreachable).start()) {
      client.register(WEB);

      EventLoopKiller.kill("paceline-consul-io");

      assertStopped(client.catalog(), "paceline-consul-io");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"paceline-consul-io", "paceline-a-probes"})
  void an_agentless_client_stops_with_its_registration(String thread) throws Exception {
    try (ServerSocket target = new ServerSocket(0);
        var servers = ConsulServers.of(ConsulConfig.builder(unreachable).build());
        var registration = AgentlessRegistration.start(servers, "a", "127.0.0.1")) {
      registration.register(WEB, checkOf(target.getLocalPort()));
      target.accept().close();

      EventLoopKiller.kill(thread);

      assertStopped(servers.catalog(), thread);
      assertThatIllegalStateException().isThrownBy(() -> registration.register("db", 81));
    }
  }

  @Test
  void a_dns_server_closes_its_port_but_not_its_catalog() throws Exception {
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build();
    try (InMemoryCatalog catalog = InMemoryCatalog.create();
        DnsServer server = DnsServer.start(config, catalog)) {
      EventLoopKiller.kill("paceline-dns-1"); // the loop that has the sockets

      assertFree(server.address());
      assertThat(catalog.lookup("web").isEmpty()).isTrue();
    }
  }

  private static HealthCheck checkOf(int port) {
    return HealthCheck.tcp("127.0.0.1", port).interval(Duration.ofMillis(100)).build();
  }

  private static void assertStopped(ServiceCatalog catalog, String thread) {
    assertThatIllegalStateException()
        .isThrownBy(() -> catalog.lookup("web"))
        .withMessageContainingAll(thread, "has ended");
  }

  private static void assertFree(InetSocketAddress address) throws IOException {
    new DatagramSocket(address).close();
    new ServerSocket(address.getPort(), 1, address.getAddress()).close();
  }
}
