package io.paceline.wan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.testing.Promise;
import io.paceline.testing.TestCa;
import io.paceline.wan.config.WanConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests datacenters linked over mutual TLS. */
final class WanTlsTest extends WanFixture {
  @Test
  @Promise("W2")
  void a_member_without_settings_imports_over_tls_and_survives_its_gateway(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    DefaultGossipNode origin =
        start(member("west", "w"), tls(ca, ca, "w").exports(List.of("web")).build());
    DefaultGossipNode first =
        start(member("east", "e1"), tls(ca, ca, "e1").join(at(origin)).build());
    DefaultGossipNode second = start(peer(first, "e2"), tls(ca, ca, "e2").build());
    DefaultGossipNode plain = start(peer(first, "e3"));
    // Register enough data to span multiple frames.
    for (int i = 0; i < 8; i++) {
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

    await(() -> !linked(plain).isEmpty());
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
  @Promise("W1")
  void a_link_lasts_only_while_both_sides_trust_the_ca_of_the_other(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    TestCa foreign = new TestCa(dir, "foreign");
    String onlyOwn = Files.readString(ca.file());
    String both = onlyOwn + "\n" + Files.readString(foreign.file());
    Files.writeString(foreign.file(), both);
    DefaultGossipNode west = start(member("west", "w"), ownCa(ca, "w").build());
    DefaultGossipNode east = start(member("east", "e"), ownCa(foreign, "e").join(at(west)).build());
    DefaultGossipNode distrusting =
        start(member("south", "s"), ownCa(new TestCa(dir, "third"), "s").join(at(west)).build());
    DefaultGossipNode plaintext = start(member("north", "n"), candidate().join(at(west)).build());
    awaitProblem(east, "could not link");
    awaitProblem(distrusting, "the peer has no valid certificate from a CA in this node's CA file");
    awaitProblem(plaintext, "could not link");
    assertThat(linked(west)).isEmpty();
    assertThat(status(east).problems()).noneMatch(problem -> problem.contains("gossip port"));

    Files.writeString(ca.file(), both);
    await(() -> !linked(west).isEmpty());
    assertThat(linked(west)).containsExactly("east");

    Files.writeString(ca.file(), onlyOwn);
    await(() -> status(west).links().isEmpty());
  }

  @Test
  void a_node_starts_with_an_expired_certificate_says_so_and_links_after_a_renewal(
      @TempDir Path dir) throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    WanConfig expired = ownCa(ca, "w").build();
    ca.issue("w", it -> it.notBefore(Instant.EPOCH).notAfter(Instant.EPOCH.plusSeconds(1)));
    DefaultGossipNode west = start(member("west", "w"), expired);
    DefaultGossipNode east = start(member("east", "e"), ownCa(ca, "e").join(at(west)).build());

    awaitProblem(west, "w.pem expired at 1970-01-01T00:00:01Z");
    awaitProblem(east, "the peer's certificate has expired");
    assertThat(west.metrics().join())
        .anyMatch(metric -> metric.name().equals("paceline.wan.problems") && metric.value() > 0)
        .anyMatch(metric -> metric.name().contains("tls.expiry") && metric.value() == 1);

    ca.issue("w");
    await(() -> !linked(east).isEmpty());
  }

  @Test
  void a_node_does_not_start_with_a_certificate_of_another_ca(@TempDir Path dir) throws Exception {
    WanConfig wan = tls(new TestCa(dir, "ca"), new TestCa(dir, "foreign"), "w").build();

    assertThatThrownBy(() -> start(member("west", "w"), wan))
        .hasMessageContaining("w.pem is issued by \"CN=foreign\"");
  }

  @Test
  void addresses_that_cannot_work_are_rejected(@TempDir Path dir) throws Exception {
    WanConfig.Builder vpn =
        ownCa(new TestCa(dir, "ca"), "w").bind(new InetSocketAddress("198.51.100.1", 8302));
    GossipConfig.Builder wildcard =
        member("west", "w")
            .bind("0.0.0.0", 7946)
            .advertise(new InetSocketAddress("192.0.2.1", 7946));

    assertThatThrownBy(() -> WanRules.check(vpn.build(), wildcard.build()))
        .hasMessageContaining("must be the gossip address (192.0.2.1)");
    assertThatThrownBy(
            () ->
                WanRules.check(
                    vpn.bind(new InetSocketAddress("192.0.2.1", 7946)).build(), wildcard.build()))
        .hasMessageContaining("must differ from the gossip port");
    assertThatThrownBy(() -> candidate().advertise("0.0.0.0").build())
        .hasMessageContaining("wildcard");
    assertThatThrownBy(
            () ->
                WanRules.check(
                    candidate().join(List.of("192.0.2.1")).build(), member("west", "w").build()))
        .hasMessageContaining("a link to 192.0.2.1 needs a CA");
  }

  @Test
  @Promise("W1")
  void verifies_the_datacenter_in_the_certificates_of_clients_and_servers(@TempDir Path dir)
      throws Exception {
    TestCa ca = new TestCa(dir, "ca");
    WanConfig.Builder east = tls(ca, ca, "gateway.East.paceline");
    DefaultGossipNode server = start(member("north", "n"), east.build());
    WanConfig strict =
        tls(ca, ca, "gateway.west.paceline").verifyNames(true).join(at(server)).build();
    DefaultGossipNode west = start(member("west", "w"), strict);
    DefaultGossipNode client = start(member("south", "s"), east.join(at(west)).build());
    start(member("east", "e"), east.build());

    awaitProblem(server, "lacks the DNS name gateway.north.paceline");
    awaitProblem(client, "lacks the DNS name gateway.south.paceline");
    await(() -> !linked(west).isEmpty());
    assertThat(linked(west)).containsExactly("east");
  }

  private static WanConfig.Builder tls(TestCa trusted, TestCa issuer, String name)
      throws IOException {
    TestCa.Issued issued = issuer.issue(name);
    return candidate()
        .datacenters(List.of("east", "west", "north", "south"))
        .caFile(trusted.file())
        .certificateFile(issued.certificate())
        .keyFile(issued.key());
  }

  private static WanConfig.Builder ownCa(TestCa ca, String name) throws IOException {
    return tls(ca, ca, name);
  }
}
