package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.common.tls.PemTls;
import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import io.paceline.testing.Ports;
import io.paceline.testing.TestCa;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ConsulListenersTest {
  @TempDir private Path files;

  @Test
  void https_runs_beside_http_and_requires_a_client_certificate() throws Exception {
    TestCa ca = new TestCa(files, "ca");
    TestCa.Issued own = ca.issue("localhost");
    int https = Ports.free();
    Path config =
        Files.writeString(
            files.resolve("agent.yaml"),
            """
        ports: {http: %s, https: %s, dns: -1}
        tls: {defaults: {ca_file: '%s', cert_file: '%s', key_file: '%s', verify_incoming: true}}
        """
                .formatted(Ports.free(), https, ca.file(), own.certificate(), own.key()));
    try (Agent agent = Agent.start(Agents.options("--bind 127.0.0.1:0 --config " + config))) {
      Http.get("http://127.0.0.1:" + agent.httpAddress().getPort() + "/healthz");
      assertThat(status(https, PemTls.mutual(ca.file(), own.certificate(), own.key())))
          .isEqualTo(200);
      assertThatThrownBy(() -> status(https, PemTls.client(ca.file())))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void a_seed_that_is_up_without_an_http_api_is_an_error_that_names_the_flag() throws IOException {
    try (ServerSocket seed = new ServerSocket(0)) {
      Files.writeString(
          files.resolve("a.hcl"),
          """
          bind_addr = "127.0.0.1"
          retry_join = ["127.0.0.1:%s"]
          verify_outgoing = true
          ports { https = %s }
          """
              .formatted(seed.getLocalPort(), Ports.free()));
      assertThat(Agents.error(3, "--http 0 --consul-config-dir " + files))
          .contains("with --consul");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--consul localhost",
        "--consul 192.0.2.1,http://127.0.0.1:9500 --http 9500",
        "--consul 127.0.0.1 --http 0.0.0.0 --http-anonymous read"
      })
  void an_agent_cannot_be_its_own_consul_server(String flags) {
    assertThat(Agents.error(3, "--node a " + flags))
        .endsWith("the agent would call itself; choose another address with --http");
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost --http 8501", "localhost --join localhost", "127.0.0.2"})
  void consul_may_run_on_the_same_host(String flags) {
    assertThatCode(() -> Agent.check(Agents.options("--node a --consul " + flags)))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acl: {enabled: true}",
        "acl: {enabled: true, tokens: {default: read-only}}",
        "acl: {tokens: {dns: read-all}}",
        "acl_datacenter: dc1"
      })
  void with_acls_the_api_fails_closed_until_a_server_responds(String acl) throws Exception {
    Path config = Files.writeString(files.resolve("agent.yaml"), acl);
    try (Agent agent = Agents.start("a", "--consul 127.0.0.1:1 --config " + config)) {
      String api = "http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/agent/";
      assertThat(
              List.of(
                  Http.send("GET", api + "members", ""),
                  Http.send("PUT", api + "check/register", "{\"Name\":\"c\",\"TTL\":\"1h\"}"),
                  Http.send("PUT", api + "service/register", "{\"Name\":\"web\"}"),
                  Http.send("PUT", api + "maintenance?enable=true", ""),
                  Http.send("PUT", api + "leave", "")))
          .allSatisfy(reply -> assertThat(reply.body()).contains("could not check the ACL token"));
    }
  }

  private static int status(int port, PemTls tls) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/healthz")).build();
    return HttpClient.newBuilder()
        .sslContext(tls.context())
        .build()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}
