package io.paceline.gossip.wan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.Member;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Datacenters on real sockets. The simulator covers cuts, timeouts and routes. */
final class WanTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final byte[] PLAIN_POOL_FRAME = {'P', 0, 10, 8, 99, 0, 0, 0, 0, 0, 0, 0, 1};

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(GossipNode::abort);
  }

  @Test
  @Promise("W2")
  void a_member_without_settings_imports_over_tls_and_survives_its_gateway(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    GossipNode origin =
        start(member("west", "w").wan(tls(ca, ca, "w").exports(List.of("web")).build()));
    GossipNode first = start(member("east", "e1").wan(tls(ca, ca, "e1").join(at(origin)).build()));
    GossipNode second = start(peer(first, "e2").wan(tls(ca, ca, "e2").build()));
    GossipNode plain = start(peer(first, "e3"));
    for (int i = 0; i < 8; i++) { // more than one frame
      origin
          .registry()
          .register(
              ServiceInstance.builder("web")
                  .port(0)
                  .id("web" + i)
                  .meta(Map.of("large", "x".repeat(20_000)))
                  .build())
          .join();
    }
    origin.registry().register(ServiceInstance.builder("private").port(0).build()).join();

    await(() -> !plain.wan().datacenters().isEmpty());
    plain.catalog().load("private").join();
    plain.catalog().load("WEB").join();
    await(() -> imported(plain, "web") == 8);
    assertThat(imported(plain, "private")).isZero();
    assertThat(plain.members()).extracting(Member::name).doesNotContain("w");

    (status(plain).links().get(0).peer().equals("e1") ? first : second).abort();
    origin.registry().deregister("web0").join();
    await(() -> imported(plain, "web") == 7);
  }

  @Test
  void loopback_needs_no_certificates_and_another_catalog_can_be_exported() throws Exception {
    GossipNode other = start(member("west", "other"));
    GossipNode origin = start(member("west", "w").wan(candidate().externalSource(true).build()));
    GossipNode importer =
        start(member("east", "e").wan(candidate().join(at(origin)).imports(List.of("*")).build()));
    origin.wan().exportFrom(other.catalog());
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
    await(() -> !importer.wan().datacenters().isEmpty());

    other
        .registry()
        .register(ServiceInstance.builder("db").port(0).tags(WanConfig.EXPORT_TAG).build())
        .join();

    seen.get(1, TimeUnit.MINUTES);
    assertThatThrownBy(() -> origin.wan().exportFrom(other.catalog()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  @Promise("W1")
  void a_link_lasts_only_while_both_sides_trust_the_ca_of_the_other(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    TestCa foreign = new TestCa(dir, "foreign");
    String onlyOwn = Files.readString(ca.file());
    String both = onlyOwn + "\n" + Files.readString(foreign.file());
    Files.writeString(foreign.file(), both);
    GossipNode west = start(member("west", "w").wan(ownCa(ca, "w").build()));
    GossipNode east = start(member("east", "e").wan(ownCa(foreign, "e").join(at(west)).build()));
    GossipNode distrusting =
        start(
            member("south", "s").wan(ownCa(new TestCa(dir, "third"), "s").join(at(west)).build()));
    GossipNode plaintext = start(member("north", "n").wan(candidate().join(at(west)).build()));
    awaitProblem(east, "could not link");
    awaitProblem(distrusting, "the peer has no valid certificate of a CA in this node's CA file");
    awaitProblem(plaintext, "could not link");
    assertThat(west.wan().datacenters()).isEmpty();
    assertThat(status(east).problems()).noneMatch(problem -> problem.contains("gossip port"));

    Files.writeString(ca.file(), both);
    await(() -> !west.wan().datacenters().isEmpty());
    assertThat(west.wan().datacenters()).extracting(RemoteDatacenter::name).containsExactly("east");

    Files.writeString(ca.file(), onlyOwn);
    await(() -> status(west).links().isEmpty());
  }

  @Test
  void a_node_starts_with_an_expired_certificate_says_so_and_links_after_a_renewal(
      @TempDir Path dir) throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    WanConfig expired = ownCa(ca, "w").build();
    ca.issue("w", it -> it.notBefore(Instant.EPOCH).notAfter(Instant.EPOCH.plusSeconds(1)));
    GossipNode west = start(member("west", "w").wan(expired));
    GossipNode east = start(member("east", "e").wan(ownCa(ca, "e").join(at(west)).build()));

    awaitProblem(west, "w.pem expired at 1970-01-01T00:00:01Z");
    awaitProblem(east, "the peer's certificate has expired");
    assertThat(west.metrics().join())
        .anyMatch(metric -> metric.name().equals("paceline.wan.problems") && metric.value() > 0)
        .anyMatch(metric -> metric.name().contains("tls.expiry") && metric.value() == 1);

    ca.issue("w");
    await(() -> !east.wan().datacenters().isEmpty());
  }

  @Test
  void a_node_does_not_start_with_a_certificate_of_another_ca(@TempDir Path dir) throws Exception {
    WanConfig wan = tls(new TestCa(dir, "ca"), new TestCa(dir, "foreign"), "w").build();

    assertThatThrownBy(() -> start(member("west", "w").wan(wan)))
        .hasMessageContaining("w.pem is issued by \"CN=foreign\"");
  }

  @Test
  void a_member_in_another_datacenter_than_its_gateways_says_so() throws Exception {
    GossipNode gateway = start(member("west", "w").wan(candidate().build()));

    awaitProblem(start(peer(gateway, "m").tag("dc", "wets")), "gateways of its pool are in west");
  }

  @Test
  void addresses_that_cannot_work_are_rejected(@TempDir Path dir) throws Exception {
    WanConfig.Builder vpn = ownCa(new TestCa(dir, "ca"), "w").bind("198.51.100.1", 8302);
    GossipConfig.Builder wildcard =
        member("west", "w")
            .bind("0.0.0.0", 7946)
            .advertise(new InetSocketAddress("192.0.2.1", 7946));

    assertThatThrownBy(wildcard.wan(vpn.build())::build)
        .hasMessageContaining("must be the gossip address (192.0.2.1)");
    assertThatThrownBy(wildcard.wan(vpn.bind("192.0.2.1", 7946).build())::build)
        .hasMessageContaining("must differ from the gossip port");
    assertThatThrownBy(() -> candidate().advertise("0.0.0.0")).hasMessageContaining("wildcard");
    assertThatThrownBy(
            member("west", "w").wan(candidate().join(List.of("192.0.2.1")).build())::build)
        .hasMessageContaining("a link to 192.0.2.1 needs a CA");
  }

  @Test
  @Promise("W1")
  void verifies_the_datacenter_in_the_certificates_of_clients_and_servers(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    WanConfig.Builder east = tls(ca, ca, "gateway.East.paceline");
    GossipNode server = start(member("north", "n").wan(east.build()));
    WanConfig strict =
        tls(ca, ca, "gateway.west.paceline").verifyNames(true).join(at(server)).build();
    GossipNode west = start(member("west", "w").wan(strict));
    GossipNode client = start(member("south", "s").wan(east.join(at(west)).build()));
    start(member("east", "e").wan(east.build()));

    awaitProblem(server, "lacks the DNS name gateway.north.paceline");
    awaitProblem(client, "lacks the DNS name gateway.south.paceline");
    await(() -> !west.wan().datacenters().isEmpty());
    assertThat(west.wan().datacenters()).extracting(RemoteDatacenter::name).containsExactly("east");
  }

  @Test
  void a_join_to_the_gossip_port_is_explained_and_denies_nothing() throws Exception {
    List<String> gossip =
        List.of("127.0.0.1:" + start(member("west", "w").label("")).address().getPort());

    GossipNode east = start(member("east", "e").wan(candidate().join(gossip).build()));
    assertThat(east.catalog().lookup("web").isUnknown()).isTrue();

    awaitProblem(east, "not the gossip port");
  }

  /** Linux connects to 127.0.0.2 from 127.0.0.1, unless the client binds its own address. */
  @ParameterizedTest
  @ValueSource(strings = {"::1", "127.0.0.2"})
  @Interop
  void pools_without_a_key_link_on_any_loopback_address(String ip) throws Exception {
    WanConfig.Builder wan =
        WanConfig.builder().bind(new InetSocketAddress(ip, 0)).exports(List.of("*"));
    GossipNode origin = start(GossipConfig.lan("w").bind(ip, 0).tag("dc", "west").wan(wan.build()));
    wan.join(List.of(text(origin.wan().address().orElseThrow())));
    GossipNode gateway = start(GossipConfig.lan("e1").bind(ip, 0).wan(wan.build()));
    GossipNode plain = start(GossipConfig.lan("e2").bind(ip, 0).seeds(text(gateway.address())));

    origin.registry().register(ServiceInstance.builder("web").port(0).build()).join();
    plain.catalog().watch("web", event -> {});

    await(() -> imported(plain, "web") == 1);
  }

  @Test
  void other_datacenters_dial_the_advertised_address_and_members_do_not() throws Exception {
    try (ServerSocket advertised = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      GossipNode west = start(member("west", "w").wan(candidate().build()));
      WanConfig behindNat =
          candidate().advertise("localhost:" + advertised.getLocalPort()).join(at(west)).build();
      GossipNode gateway = start(member("east", "e1").wan(behindNat));
      GossipNode plain = start(peer(gateway, "e2"));
      await(() -> !plain.wan().datacenters().isEmpty() && !west.wan().datacenters().isEmpty());

      gateway.abort();

      advertised.setSoTimeout(60_000);
      advertised.accept().close();
    }
  }

  @Test
  @Promise({"W3", "L6"})
  void rejects_a_member_without_the_key_and_limits_silent_connections() throws Exception {
    GossipNode gateway = start(member("west", "w").label("").wan(candidate().build()));
    List<Socket> sockets = new ArrayList<>();
    try {
      int port = gateway.wan().address().orElseThrow().getPort();
      sockets.add(new Socket(ANY_PORT.getAddress(), port));
      sockets.get(0).getOutputStream().write(PLAIN_POOL_FRAME);
      await(() -> hasFault(gateway, "WAN connection rejected"));

      for (int i = 0; i < 300; i++) {
        sockets.add(new Socket(ANY_PORT.getAddress(), port));
      }
      await(() -> hasFault(gateway, "too many WAN connections"));
      assertThat(sockets.get(1).getInputStream().read()).isEqualTo(-1);

      Socket newest = sockets.get(sockets.size() - 1); // only its time limit can close it
      newest.setSoTimeout(60_000);
      assertThat(newest.getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /** A proxy on the gateway's host would otherwise let its clients bypass TLS. */
  @Test
  @Interop
  @Promise("W3")
  void a_pool_without_a_key_rejects_a_loopback_address_that_no_member_has() throws Exception {
    InetSocketAddress bind =
        new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), 0);
    GossipNode gateway =
        start(GossipConfig.lan("w").bind(bind).wan(candidate().bind(bind).build()));

    try (Socket proxy = new Socket()) {
      proxy.bind(ANY_PORT);
      proxy.connect(gateway.wan().address().orElseThrow());
      proxy.getOutputStream().write(PLAIN_POOL_FRAME);
      await(() -> hasFault(gateway, "WAN connection rejected"));
    }
  }

  @Test
  @Promise({"L6", "L8"})
  void closes_a_link_whose_peer_does_not_read() throws Exception {
    GossipNode gateway =
        start(member("west", "w").wan(candidate().exports(List.of("web")).build()));
    gateway
        .registry()
        .register(
            ServiceInstance.builder("web")
                .port(0)
                .meta(Map.of("large", "x".repeat(20_000)))
                .build())
        .join();
    await(() -> status(gateway).isGateway());
    String hello =
        "57001d"
            + "01a16501c3a465617374919201a4656173740000c2010190c290900090"; // of gateway "e" in
    // "east"
    String subscribe = "570012" + "05a477657374a3776562a46561737407c300"; // to "web" of "west"

    try (Socket peer =
        new Socket(ANY_PORT.getAddress(), gateway.wan().address().orElseThrow().getPort())) {
      peer.getOutputStream().write(HexFormat.of().parseHex(hello + subscribe.repeat(4_000)));
      await(() -> hasFault(gateway, "WAN link too slow"));
      await(() -> status(gateway).links().isEmpty());
    }
  }

  @Test
  void a_datacenter_that_is_closed_says_goodbye() throws Exception {
    GossipNode west = start(member("west", "w").wan(candidate().build()));
    GossipNode east = start(member("east", "e").wan(candidate().join(at(west)).build()));
    await(() -> !east.wan().datacenters().isEmpty());

    west.close();

    await(() -> east.wan().datacenters().isEmpty());
  }

  @Test
  void a_candidate_remembers_the_datacenters_in_its_data_directory(@TempDir Path dir)
      throws Exception {
    GossipNode west = start(member("west", "w").wan(candidate().build()));
    GossipConfig.Builder config =
        member("east", "e").dataDirectory(dir).wan(candidate().join(at(west)).build());
    GossipNode east = start(config);
    await(() -> !east.wan().datacenters().isEmpty() && !west.wan().datacenters().isEmpty());
    west.abort();
    await(() -> dir.resolve("datacenters").toFile().length() > 60); // more than the pool's id
    east.abort();

    GossipNode again = start(config);

    await(() -> again.catalog().snapshot().remote("west").isPresent());
    assertThat(again.catalog().lookup("web").isUnknown()).isTrue();
  }

  @Test
  void a_first_gateway_whose_link_is_down_leaves_the_answers_of_its_peers_current()
      throws Exception {
    GossipNode plain = start(member("east", "plain"));
    await(plain.wan()::isReady);

    List<String> seed = List.of("127.0.0.1:" + plain.address().getPort());
    start(member("east", "e").seeds(seed).wan(candidate().join(List.of("127.0.0.1:1")).build()));
    await(() -> !status(plain).gateways().isEmpty());

    assertThat(plain.catalog().lookup("typo").isAbsent()).isTrue();
  }

  @Test
  void a_node_without_gateways_is_idle() throws Exception {
    GossipNode node = start(member("West", "w"));

    assertThat(node.catalog().load("web")).isDone();
    assertThat(node.wan().address()).isEmpty();
    await(node.wan()::isReady);
    assertThat(status(node).datacenter()).isEqualTo("west");
    node.abort();
    assertThat(node.wan().status()).isCompletedExceptionally();
  }

  @Test
  void invalid_settings_are_rejected() throws Exception {
    WanConfig taken = candidate().bind(start(member("west", "w")).address()).build();
    assertThatThrownBy(() -> start(member("west", "x").wan(taken)))
        .hasMessageContaining("could not listen for WAN");
    assertThatThrownBy(
            member("west", "x").wan(candidate().bind(new InetSocketAddress(0)).build())::build)
        .hasMessageContaining("needs a CA");
    assertThatThrownBy(
            member("west", "x").wan(candidate().exports(List.of("x".repeat(500))).build())::build)
        .hasMessageContaining("export by prefix or tag");
    assertThatThrownBy(candidate().verifyNames(true)::build).hasMessageContaining("needs a CA");
    assertThatThrownBy(() -> candidate().exports(List.of("*web"))).hasMessageContaining("PREFIX*");
    assertThatThrownBy(() -> candidate().staleTime(Duration.ZERO))
        .hasMessageContaining("5 seconds");
  }

  /** Each pool has its own key and label. */
  private static GossipConfig.Builder member(String datacenter, String name) {
    byte[] key = Arrays.copyOf(Bytes.utf8(datacenter).toByteArray(), 16);
    return GossipConfig.lan(name).bind(ANY_PORT).tag("dc", datacenter).key(key).label(datacenter);
  }

  private static GossipConfig.Builder peer(GossipNode seed, String name) {
    return member(status(seed).datacenter(), name).seeds("127.0.0.1:" + seed.address().getPort());
  }

  private static WanConfig.Builder candidate() {
    return WanConfig.builder().bind(ANY_PORT);
  }

  private static WanConfig.Builder tls(TestCa trusted, TestCa issuer, String name)
      throws IOException {
    TestCa.Issued issued = issuer.issue(name);
    return candidate()
        .caFile(trusted.file())
        .certificateFile(issued.certificate())
        .keyFile(issued.key());
  }

  private static WanConfig.Builder ownCa(TestCa ca, String name) throws IOException {
    return tls(ca, ca, name);
  }

  private static List<String> at(GossipNode node) {
    return List.of("localhost:" + node.wan().address().orElseThrow().getPort());
  }

  private GossipNode start(GossipConfig.Builder config) throws IOException {
    GossipNode node = GossipNode.start(config.build());
    nodes.add(node);
    return node;
  }

  private static WanStatus status(GossipNode node) {
    return node.wan().status().join();
  }

  private static boolean hasFault(GossipNode node, String kind) {
    return node.metrics().join().stream().anyMatch(metric -> metric.tags().containsValue(kind));
  }

  private static int imported(GossipNode node, String service) {
    return node.wan().datacenters().stream()
        .mapToInt(each -> each.catalog().service(service).entries().size())
        .sum();
  }

  private static String text(InetSocketAddress address) {
    return HostAndPort.of(address.getAddress().getHostAddress(), address.getPort()).toString();
  }

  private static void awaitProblem(GossipNode node, String text) {
    await(() -> status(node).problems().toString().contains(text));
  }

  private static void await(BooleanSupplier condition) {
    Awaitility.await().until(condition::getAsBoolean);
  }
}
