package io.paceline.common.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.TestCa;
import io.paceline.testing.TestCa.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostTrustTest {
  @TempDir Path directory;
  @TempDir Path store;

  private TestCa ca;
  private PemTls server;

  @BeforeEach
  void issue() throws IOException {
    ca = new TestCa(directory, "ca");
    Issued issued = ca.issue("vault");
    server = PemTls.server(issued.certificate(), issued.key());
  }

  @Test
  void unusable_files_and_certificates_do_not_hide_the_others() throws IOException {
    Files.write(store.resolve("a-large.crt"), new byte[2 << 20]);
    Files.createDirectory(store.resolve("java"));
    String invalid = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    Files.writeString(store.resolve("bundle.crt"), invalid + Files.readString(ca.file()));

    assertThat(connect(new HostTrust(store), "vault")).isEqualTo("CN=vault");
  }

  @Test
  void a_certificate_for_another_name_or_from_another_ca_is_rejected() throws IOException {
    assertThatThrownBy(() -> connect(new HostTrust(ca.file()), "other"))
        .hasMessageContaining("matching other");
    Path stranger = new TestCa(directory, "stranger").file();
    assertThatThrownBy(() -> connect(new HostTrust(stranger), "vault"))
        .hasMessageContaining("PKIX");
  }

  @Test
  void a_host_without_cas_trusts_nothing_until_they_are_installed() throws IOException {
    Path file = store.resolve("bundle.crt");
    HostTrust trust = new HostTrust(file);
    assertThatThrownBy(() -> connect(trust, "vault"))
        .hasMessageContainingAll("bundle.crt: it does not exist", "SSL_CERT_FILE");

    Files.copy(ca.file(), file);
    assertThat(connect(trust, "vault")).isEqualTo("CN=vault");
  }

  private String connect(HostTrust trust, String host) throws SSLException {
    SSLEngine client = trust.context().createSSLEngine(host, 443);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    client.setSSLParameters(parameters);
    return PemTlsTest.handshake(client, server);
  }
}
