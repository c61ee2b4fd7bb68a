package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.dns.internal.records.InstanceName;
import io.paceline.dns.internal.server.UnicastServer;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries Paceline with the real {@code dig}. */
@Interop
class DigTest {
  private final String dig = RealProgram.DIG.path().toString();
  private final UnicastServer server = startServer();

  private static UnicastServer startServer() {
    FakeSource catalog = ConsulVectorCatalog.load();
    catalog.instance(
        InstanceBuilder.of("web")
            .id("A")
            .node("n1")
            .address("10.0.0.5")
            .port(8080)
            .tags("v2")
            .meta(Map.of("path", "/", InstanceName.META, "Front Door")));
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .alternativeDomains(List.of("svc.example"))
            .build();
    try {
      return UnicastServer.start(config, catalog.serviceCatalog());
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private String dig(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(dig, "@127.0.0.1", "-p", String.valueOf(server.address().getPort())));
    command.addAll(List.of("+tries=1", "+time=10"));
    command.addAll(List.of(arguments));
    String output = Output.of(command);
    assertThat(output)
        .doesNotContain("malformed", "extra bytes", "id mismatch", "communications error");
    return output;
  }

  private List<String> lines(String... arguments) throws IOException, InterruptedException {
    List<String> withShort = new ArrayList<>(List.of(arguments));
    withShort.add("+short");
    return dig(withShort.toArray(new String[0])).lines().sorted().toList();
  }

  @Test
  void srv_comes_with_the_addresses_of_its_targets() throws Exception {
    for (String transport : List.of("+notcp", "+tcp")) {
      String response = dig("_web._tcp.service.consul", "SRV", transport);
      assertThat(response).contains("status: NOERROR", "flags: qr aa rd;", "ANSWER: 3,");
      assertThat(response)
          .containsPattern("SRV\\s+1 1 8080 0a000005\\.addr\\.dc1\\.consul\\.")
          .containsPattern("0a000005\\.addr\\.dc1\\.consul\\.\\s+0\\s+IN\\s+A\\s+10\\.0\\.0\\.5")
          .containsPattern("n1\\.node\\.dc1\\.consul\\.\\s+0\\s+IN\\s+A\\s+10\\.0\\.0\\.1");
    }
  }

  @Test
  void addresses_of_a_service() throws Exception {
    assertThat(lines("web.service.consul", "A"))
        .containsExactly("10.0.0.1", "10.0.0.3", "10.0.0.5");
    assertThat(lines("web.service.consul", "AAAA")).isEmpty();
    assertThat(lines("many.service.consul", "SRV")).hasSize(20);
    assertThat(lines("many.service.consul", "SRV", "+noedns")).hasSize(20); // falls back to TCP
    assertThat(lines("-x", "10.0.0.1")).containsExactly("n1.node.dc1.consul.");
  }

  @Test
  void services_are_browsed_and_resolved() throws Exception {
    assertThat(lines("_services._dns-sd._udp.svc.example", "PTR"))
        .contains("_web._tcp.svc.example.");
    assertThat(lines("b._dns-sd._udp.svc.example", "PTR")).containsExactly("svc.example.");
    assertThat(lines("_web._tcp.svc.example", "PTR"))
        .containsExactly(
            "B-n1._web._tcp.svc.example.",
            "D-n3._web._tcp.svc.example.",
            "Front\\032Door._web._tcp.svc.example.");
    assertThat(lines("Front\\032Door._web._tcp.svc.example", "TXT")).containsExactly("\"path=/\"");
    assertThat(lines("Front\\032Door._web._tcp.svc.example", "SRV"))
        .containsExactly("0 1 8080 0a000005.addr.dc1.svc.example.");
  }

  @Test
  void errors_have_their_own_codes() throws Exception {
    assertThat(dig("nosuch.service.consul", "A")).contains("status: NXDOMAIN", "SOA");
    assertThat(dig("web.service.consul", "MX")).contains("status: NOERROR", "SOA");
    assertThat(dig("example.com", "A")).contains("status: REFUSED");
    assertThat(dig("web.service.consul", "A", "+edns=1", "+noednsneg")).contains("status: BADVERS");
    assertThat(dig("+opcode=STATUS", "web.service.consul", "A")).contains("status: NOTIMP");
    assertThat(dig("CH", "version.bind", "TXT")).contains("status: REFUSED");
  }

  @Test
  void keepalive_and_subnet_are_understood_and_a_cookie_is_ignored() throws Exception {
    assertThat(dig("web.service.consul", "A", "+cookie=0102030405060708"))
        .contains("status: NOERROR")
        .doesNotContain("COOKIE");
    assertThat(dig("web.service.consul", "A", "+tcp", "+keepalive"))
        .contains("TCP KEEPALIVE: 10.0 secs");
    assertThat(dig("web.service.consul", "A", "+subnet=192.0.2.0/24"))
        .contains("CLIENT-SUBNET: 192.0.2.0/24/0");
  }

  @Test
  void many_queries_share_one_tcp_connection() throws Exception {
    assertThat(dig("+tcp", "+keepopen", "web.service.consul", "A", "six.service.consul", "AAAA"))
        .contains("10.0.0.5", "2001:db8::6");
    assertThat(server.counters().connections.sum()).isEqualTo(1);
    assertThat(server.counters().tcpQueries.sum()).isEqualTo(2);
  }
}
