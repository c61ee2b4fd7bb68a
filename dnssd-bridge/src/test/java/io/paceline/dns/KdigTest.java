package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Paceline queried by {@code kdig}, which sends many queries on one TCP connection. */
@Interop
class KdigTest {
  private final String kdig = RealProgram.KDIG.path().toString();

  @Test
  void many_queries_share_one_verified_tls_connection(@TempDir Path directory) throws Exception {
    var ca = new TestCa(directory, "ca");
    TestCa.Issued files = ca.issue("dns.example");
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var tls = DnsTlsConfig.builder(files.certificate(), files.key()).bind(anyPort).build();
    try (DnsServer server =
        DnsServer.start(
            DnsConfig.builder().bind(anyPort).tls(tls).build(),
            ConsulVectorCatalog.load().front())) {
      String output =
          Output.of(
              List.of(
                  kdig,
                  "@127.0.0.1#" + server.tlsAddress().orElseThrow().getPort(),
                  "+tls-ca=" + ca.file(),
                  "+tls-hostname=dns.example",
                  "+keepopen",
                  "+timeout=30",
                  "web.service.consul",
                  "A",
                  "six.service.consul",
                  "AAAA"));
      assertThat(output)
          .contains("TLS session (TLS1.3)", "10.0.0.5", "2001:db8::6", "Received 468 B");
      assertThat(server.statistics().tlsHandshakes()).isEqualTo(1);
    }
  }

  @Test
  void many_queries_share_one_tcp_connection() throws Exception {
    DnsConfig config =
        DnsConfig.builder()
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build();
    try (DnsServer server = DnsServer.start(config, ConsulVectorCatalog.load().front())) {
      String port = String.valueOf(server.address().getPort());
      String output =
          Output.of(
              List.of(
                  kdig,
                  "@127.0.0.1",
                  "-p",
                  port,
                  "+tcp",
                  "+keepopen",
                  "+timeout=30",
                  "+short",
                  "web.service.consul",
                  "A",
                  "six.service.consul",
                  "AAAA",
                  "many.service.consul",
                  "SRV"));
      assertThat(output.lines()).contains("10.0.0.5", "2001:db8::6").hasSize(3 + 1 + 20);
      assertThat(server.statistics().connections()).isEqualTo(1);
      assertThat(server.statistics().tcpQueries()).isEqualTo(3);
    }
  }
}
