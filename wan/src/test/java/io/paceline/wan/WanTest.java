package io.paceline.wan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipMeters;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.testing.Interop;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests linked datacenters over real sockets. Partitions, timeouts and routing are covered by the
 * simulator tests.
 */
final class WanTest extends WanFixture {
  @Test
  void loopback_needs_no_certificates_and_another_catalog_can_be_exported() throws Exception {
    DefaultGossipNode other = start(member("west", "other"));
    DefaultGossipNode origin = start(member("west", "w"), candidate().externalSource(true).build());
    DefaultGossipNode importer =
        start(member("east", "e"), candidate().join(at(origin)).imports(List.of("*")).build());
    wan(origin).exportFrom(other.catalog());
    CompletableFuture<Void> seen = new CompletableFuture<>();
    importer
        .catalog()
        .watchAll(
            snapshot -> {
              if (imported(importer, "db") == 1) {
                seen.complete(null);
              }
            },
            Runnable::run);
    await(() -> !linked(importer).isEmpty());

    other
        .registry()
        .register(ServiceInstance.builder("db").port(0).tags(WanConfig.EXPORT_TAG).build())
        .join();

    seen.get(1, TimeUnit.MINUTES);
    assertThatThrownBy(() -> wan(origin).exportFrom(other.catalog()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void a_member_in_another_datacenter_than_its_gateways_says_so() throws Exception {
    DefaultGossipNode gateway = start(member("west", "w"), candidate().build());

    awaitProblem(start(peer(gateway, "m").tag("dc", "wets")), "gateways of its pool are in west");
  }

  @Test
  void a_join_to_the_gossip_port_is_explained_and_reports_nothing_as_missing() throws Exception {
    List<String> gossip =
        List.of("127.0.0.1:" + start(member("west", "w").cluster("")).address().getPort());

    DefaultGossipNode east = start(member("east", "e"), candidate().join(gossip).build());
    assertThat(east.catalog().lookup("web").isUnknown()).isTrue();

    awaitProblem(east, "not the gossip port");
  }

  /**
   * On Linux, a connection to 127.0.0.2 has source address 127.0.0.1 unless the client explicitly
   * binds its own address.
   */
  @ParameterizedTest
  @ValueSource(strings = {"::1", "127.0.0.2"})
  @Interop
  void pools_without_a_key_link_on_any_loopback_address(String ip) throws Exception {
    WanConfig.Builder wan =
        WanConfig.builder()
            .datacenters(List.of("dc1", "west"))
            .bind(new InetSocketAddress(ip, 0))
            .exports(List.of("*"));
    DefaultGossipNode origin =
        start(GossipConfig.lan("w").bind(ip, 0).tag("dc", "west"), wan.build());
    wan.join(List.of(text(wan(origin).address().orElseThrow())));
    DefaultGossipNode gateway = start(GossipConfig.lan("e1").bind(ip, 0), wan.build());
    DefaultGossipNode plain =
        start(GossipConfig.lan("e2").bind(ip, 0).join(text(gateway.address())));

    origin.registry().register(ServiceInstance.builder("web").port(0).build()).join();
    plain.catalog().watch("web", event -> {});

    await(() -> imported(plain, "web") == 1);
  }

  @Test
  void other_datacenters_dial_the_advertised_address_and_members_do_not() throws Exception {
    try (ServerSocket advertised = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      DefaultGossipNode west = start(member("west", "w"), candidate().build());
      WanConfig behindNat =
          candidate().advertise("localhost:" + advertised.getLocalPort()).join(at(west)).build();
      DefaultGossipNode gateway = start(member("east", "e1"), behindNat);
      DefaultGossipNode plain = start(peer(gateway, "e2"));
      await(() -> !linked(plain).isEmpty() && !linked(west).isEmpty());

      gateway.abort();

      advertised.setSoTimeout(60_000);
      advertised.accept().close();
    }
  }

  @Test
  void the_last_gateway_of_a_datacenter_removes_its_instances_when_it_leaves() throws Exception {
    DefaultGossipNode west = start(member("west", "w"), candidate().exports(List.of("*")).build());
    DefaultGossipNode east =
        start(member("east", "e"), candidate().join(at(west)).imports(List.of("web")).build());
    west.registry().register(ServiceInstance.builder("web").port(0).build()).join();
    await(() -> imported(east, "web") == 1);

    west.close();

    await(() -> linked(east).isEmpty());
    assertThat(imported(east, "web")).isZero();
  }

  @Test
  void a_candidate_remembers_the_datacenters_in_its_data_directory(@TempDir Path dir)
      throws Exception {
    DefaultGossipNode west = start(member("west", "w"), candidate().build());
    GossipConfig.Builder config = member("east", "e").dataDir(dir);
    WanConfig wan = candidate().join(at(west)).build();
    DefaultGossipNode east = start(config, wan);
    await(() -> !linked(east).isEmpty() && !linked(west).isEmpty());
    west.abort();
    // Wait until the file is large enough to include the remote gateway.
    await(() -> dir.resolve("datacenters").toFile().length() > 100);
    east.abort();

    DefaultGossipNode again = start(config, wan);

    await(() -> status(again).allGateways().stream().anyMatch(each -> each.name().equals("w")));
    assertThat(again.catalog().lookup("web").isUnknown()).isTrue();
  }

  @Test
  void a_first_gateway_whose_link_is_down_leaves_the_answers_of_its_peers_current()
      throws Exception {
    DefaultGossipNode plain = start(member("east", "plain"));
    await(wan(plain)::isReady);

    List<String> seed = List.of("127.0.0.1:" + plain.address().getPort());
    start(member("east", "e").join(seed), candidate().join(List.of("127.0.0.1:1")).build());
    await(() -> !status(plain).gateways().isEmpty());

    assertThat(plain.catalog().lookup("typo").isAbsent()).isTrue();
  }

  @Test
  void the_meters_of_a_link_end_with_it() throws IOException {
    DefaultGossipNode far = start(member("west", "far"), candidate().build());
    DefaultGossipNode near = start(member("east", "near"), candidate().join(at(far)).build());
    await(() -> !linked(near).isEmpty());
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new GossipMeters(near).bindTo(registry);

    assertThat(registry.get("paceline.wan.link.bytes").tag("peer", "far").functionCounter().count())
        .isPositive();
    assertThat(registry.get("paceline.wan.lag").tag("datacenter", "west").timeGauge().value())
        .isPositive();

    far.abort();
    Awaitility.await()
        .untilAsserted(
            () -> {
              assertThat(registry.get("paceline.wan.stale").gauge().value()).isEqualTo(1);
              assertThat(registry.find("paceline.wan.link.bytes").meters()).isEmpty();
            });
  }

  @Test
  void a_node_without_gateways_is_idle() throws Exception {
    DefaultGossipNode node = start(member("West", "w"));

    assertThat(node.catalog().load("web")).isDone();
    assertThat(wan(node).address()).isEmpty();
    await(wan(node)::isReady);
    assertThat(status(node).datacenter()).isEqualTo("west");
    node.abort();
    assertThat(wan(node).status()).isCompletedExceptionally();
  }

  @Test
  void invalid_settings_are_rejected() throws Exception {
    WanConfig taken = candidate().bind(start(member("west", "w")).address()).build();
    assertThatThrownBy(() -> start(member("west", "x"), taken))
        .hasMessageContaining("could not listen for WAN");
    assertThatThrownBy(
            () ->
                WanRules.check(
                    candidate().bind(new InetSocketAddress(0)).build(),
                    member("west", "x").build()))
        .hasMessageContaining("needs a CA");
    assertThatThrownBy(
            () ->
                WanRules.check(
                    candidate().exports(List.of("x".repeat(500))).build(),
                    member("west", "x").build()))
        .hasMessageContaining("export by prefix or tag");
    assertThatThrownBy(candidate().exports(List.of("*web"))::build).hasMessageContaining("PREFIX*");
    assertThatThrownBy(candidate().staleTime(Duration.ZERO)::build)
        .hasMessageContaining("5 seconds");
  }

  private static String text(InetSocketAddress address) {
    return HostAndPort.of(address.getAddress().getHostAddress(), address.getPort()).toString();
  }
}
