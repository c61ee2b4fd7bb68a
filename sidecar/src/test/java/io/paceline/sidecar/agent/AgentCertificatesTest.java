package io.paceline.sidecar.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.paceline.Paceline;
import io.paceline.common.internal.tls.PemTls;
import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.sidecar.log.CapturedLog;
import io.paceline.testing.Secrets;
import io.paceline.testing.TestCa;
import io.paceline.testing.TestCa.Issued;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentCertificatesTest {
  private static final String TOKEN = "secret";
  private static final String HTTP = "--http-cert-file %2$s --http-key-file %3$s";
  private static final String CONSUL =
      "--consul 127.0.0.1:1 --consul-ca-file %1$s --consul-cert-file %2$s --consul-key-file %3$s";

  @TempDir Path directory;
  private TestCa ca;

  @BeforeEach
  void createCa() throws IOException {
    ca = new TestCa(directory, "ca");
  }

  @ParameterizedTest
  @ValueSource(strings = {HTTP, CONSUL})
  void validate_rejects_a_certificate_that_is_not_valid_now(String use) throws IOException {
    assertThat(Agents.error(4, options(use, valid("old", -9, -1)))).contains("old.pem expired at");
    assertThat(Agents.error(4, options(use, valid("early", 1, 9))))
        .contains("early.pem is not valid before");
  }

  @Test
  void every_certificate_has_a_metric_and_a_warning_before_it_expires() throws IOException {
    // Until a Consul server says whether ACLs are on, the metrics need one of the agent's tokens.
    Path tokens =
        Secrets.write(
            directory.resolve("tokens"),
            HttpTokens.line("monitor", TOKEN, Permissions.parse("read")));
    String all = String.join(" ", HTTP, CONSUL, "--allow-unencrypted --http-tokens " + tokens);
    try (CapturedLog log = new CapturedLog(Level.WARN);
        Agent agent = Agents.start("a", options(all, valid("soon", -300, 20)))) {
      String metrics = metrics(agent);
      for (String use : List.of("http", "consul")) {
        assertThat(metrics)
            .containsPattern("paceline_tls_expiry_timestamp_seconds.*\"own\".*use=\"" + use + '"');
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(log.messages())
                      .filteredOn(line -> line.contains("soon.pem expires"))
                      .hasSize(2));
    }
  }

  @Test
  void an_application_verifies_an_agent_with_its_own_ssl_context() throws Exception {
    SSLContext context = PemTls.client(ca.file()).context();
    try (Agent agent = Agents.start("a", options(HTTP, ca.issue("a")))) {
      Paceline.Builder builder =
          Paceline.builder()
              .agent("https://127.0.0.1:" + agent.httpAddress().getPort())
              .agent(connection -> connection.sslContext(context));
      try (Paceline application = builder.start()) {
        application.register("web", 8080);
        assertThat(application.service("web").await(Duration.ofMinutes(1)).port()).isEqualTo(8080);
      }
      try (Paceline application =
          builder.agent(connection -> connection.tlsServerName("b")).start()) {
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> application.service("web").await(Duration.ZERO))
                        .hasMessageContaining("No subject alternative DNS name matching b"));
      }
    }
  }

  private String metrics(Agent agent) throws IOException {
    URI uri = URI.create("https://127.0.0.1:" + agent.httpAddress().getPort() + "/metrics");
    HttpsURLConnection connection = (HttpsURLConnection) uri.toURL().openConnection();
    connection.setSSLSocketFactory(PemTls.client(ca.file()).context().getSocketFactory());
    connection.setRequestProperty("X-Consul-Token", TOKEN);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private Issued valid(String name, int firstDay, int lastDay) throws IOException {
    Instant now = Instant.now();
    return ca.issue(
        name, it -> it.notBefore(now.plus(firstDay, DAYS)).notAfter(now.plus(lastDay, DAYS)));
  }

  private String options(String use, Issued files) {
    return use.formatted(ca.file(), files.certificate(), files.key());
  }
}
