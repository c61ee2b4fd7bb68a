package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.testing.ChildProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.SystemdResolved;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * systemd-resolved in its strict mode of DNS over TLS, configured with the example of
 * docs/how-to/forward-dns.md.
 */
@Interop
class ResolvedTlsInteropTest {
  @Test
  void resolved_verifies_the_server_and_keeps_its_connection(@TempDir Path directory)
      throws IOException {
    var ca = new TestCa(directory, "ca");
    TestCa.Issued files = ca.issue("dns.example");
    try (IsolatedHost host = new IsolatedHost();
        IsolatedHost client = new IsolatedHost()) {
      host.connect(client, "eth0");
      host.ip("address add 10.0.0.1/24 dev eth0");
      client.ip("address add 10.0.0.2/24 dev eth0");
      ChildProcess server =
          host.start(
                  IsolatedHost.java(
                      Server.class, files.certificate().toString(), files.key().toString()))
              .awaitOutput("listening");
      SystemdResolved resolved =
          SystemdResolved.start(
              client,
              MarkdownPage.read("docs/how-to/forward-dns.md")
                  .block("systemd-resolved with TLS", "ini"),
              "SSL_CERT_FILE=" + client.write("ca.pem", Files.readString(ca.file())));

      assertThat(resolved.resolvectl("query", "web.service.consul"))
          .contains("10.0.0.5", "encrypted transport: yes");
      assertThat(resolved.resolvectl("query", "--type=SRV", "_web._tcp.service.consul"))
          .contains("8081 n1.node.dc1.consul");
      server.closeInput();
      server.awaitOutput("handshakes: 1.");
    }
  }

  /** Serves until its input ends. */
  static final class Server {
    private Server() {}

    public static void main(String[] files) throws IOException {
      var tls =
          DnsTlsConfig.builder(Path.of(files[0]), Path.of(files[1]))
              .bind(new InetSocketAddress("10.0.0.1", DnsTlsConfig.DEFAULT_PORT))
              .build();
      try (DnsServer server =
          DnsServer.start(
              DnsConfig.builder().tls(tls).build(), ConsulVectorCatalog.load().front())) {
        System.out.println("listening");
        System.in.readAllBytes();
        System.out.println("handshakes: " + server.statistics().tlsHandshakes() + ".");
      }
    }
  }
}
