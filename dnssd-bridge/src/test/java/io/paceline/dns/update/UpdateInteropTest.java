package io.paceline.dns.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.dns.Output;
import io.paceline.dns.config.DnsConfig;
import io.paceline.dns.config.DnsTlsConfig;
import io.paceline.dns.config.UpdateConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Type;

/** The update clients of BIND, Knot and dnspython. Each verifies the signature of the response. */
@Interop
class UpdateInteropTest {
  private static final String NAME = "a._web._tcp.dnssd.consul.";
  private static final String ZONE = "zone dnssd.consul.\n";
  private static final String ADD = "update add " + NAME + " 60 SRV 0 0 80 n1.node.consul.";

  private final UpdatableServer server = new UpdatableServer("n1");

  @TempDir Path folder;

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({"NSUPDATE,-r3", "NSUPDATE,-v", "KNSUPDATE,-r3", "KNSUPDATE,-v"})
  void client_claims_a_name_and_deletes_it_over_udp_and_tcp(RealProgram client, String flag)
      throws IOException {
    String claim = ZONE + "prereq nxdomain " + NAME + "\n" + ADD;

    assertThat(run(client, flag, "other", claim)).contains("BADKEY");
    assertThat(run(client, flag, "db", claim)).contains("REFUSED");
    assertThat(run(client, flag, "shop", claim)).isEmpty();
    assertThat(server.query(NAME, Type.SRV)).containsExactly("0 0 80 n1.node.consul.");
    assertThat(run(client, flag, "shop", claim + "\n" + ADD)).contains("YXDOMAIN");
    assertThat(run(client, flag, "shop", ZONE + "update delete " + NAME)).isEmpty();
    assertThat(server.registrations()).isEmpty();
  }

  @Test
  void nsupdate_discovers_the_zone_of_a_new_and_of_an_existing_name() throws IOException {
    assertThat(run(RealProgram.NSUPDATE, "-r3", "shop", ADD)).isEmpty();
    assertThat(server.registrations()).hasSize(1);
    assertThat(run(RealProgram.NSUPDATE, "-r3", "shop", "update delete " + NAME)).isEmpty();
    assertThat(server.registrations()).isEmpty();
  }

  @Test
  void dnspython_negotiates_a_lease() throws IOException {
    String script =
        """
        import dns.edns, dns.query, dns.tsig, dns.update
        update = dns.update.Update("dnssd.consul", keyring=dns.tsig.Key("shop", "%s"))
        update.use_edns(options=[dns.edns.GenericOption(2, (5).to_bytes(4, "big"))])
        update.replace("a._web._tcp", 60, "SRV", "0 0 80 n1.node")
        response = dns.query.udp(update, "127.0.0.1", port=%d)
        print(response.had_tsig, int.from_bytes(response.options[0].to_wire(), "big"))
        """
            .formatted(UpdatableServer.SECRET, server.dns.address().getPort());

    assertThat(python(script)).isEqualTo("True 30\n");
    assertThat(server.registrations()).hasSize(1);
  }

  @Test
  void dnspython_registers_over_tls() throws IOException {
    var ca = new TestCa(folder, "ca");
    TestCa.Issued files = ca.issue("dns.example");
    var tls = DnsTlsConfig.builder(files.certificate(), files.key()).bind(UpdatableServer.ANY_PORT);
    try (var secure =
        new UpdatableServer(
            GossipConfig.local("n2"),
            UpdateConfig.builder(),
            DnsConfig.builder().tls(tls.build()))) {
      String script =
          """
          import dns.query, dns.tsig, dns.update, ssl
          update = dns.update.Update("dnssd.consul", keyring=dns.tsig.Key("shop", "%s"))
          update.add("a._web._tcp", 60, "SRV", "0 0 80 n2.node")
          trust = ssl.create_default_context(cafile="%s")
          trust.verify_flags = ssl.VERIFY_DEFAULT  # the test's CA has no key usage extension
          response = dns.query.tls(
              update, "127.0.0.1", port=%d, ssl_context=trust, server_hostname="dns.example")
          print(response.had_tsig, response.rcode().name)
          """
              .formatted(
                  UpdatableServer.SECRET,
                  ca.file(),
                  secure.dns.tlsAddress().orElseThrow().getPort());

      assertThat(python(script)).isEqualTo("True NOERROR\n");
      assertThat(secure.registrations()).hasSize(1);
    }
  }

  private static String python(String script) throws IOException {
    return Output.of(List.of(RealProgram.PYTHON_CLIENTS.path().toString(), "-c", script));
  }

  private String run(RealProgram client, String flag, String key, String commands)
      throws IOException {
    String script =
        "server 127.0.0.1 %d\n%s\nsend\n".formatted(server.dns.address().getPort(), commands);
    Path file = Files.writeString(folder.resolve("commands"), script);
    String secret = "hmac-sha256:" + key + ":" + UpdatableServer.SECRET;
    return Output.of(List.of(client.path().toString(), flag, "-y", secret, file.toString()));
  }
}
