package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.log.CapturedLog;
import io.paceline.sidecar.options.AgentOptions;
import io.paceline.testing.Http;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ConsulListenersTest {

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

  /** The address 0.0.0.0 stands for another host: it is not loopback, but it is routed locally. */
  @ParameterizedTest
  @CsvSource({"0.0.0.0:1, 1", "127.0.0.1:1, 0"})
  void loopback_address_causes_a_warning_if_the_servers_are_elsewhere(String server, int warnings)
      throws Exception {
    CapturedLog log = new CapturedLog(Level.WARN);
    try (log) {
      Agents.start("a", "--consul " + server).close();
    }
    assertThat(log.messages())
        .filteredOn(message -> message.contains("registering the loopback address 127.0.0.1"))
        .hasSize(warnings);
  }

  @Test
  void without_a_token_the_api_works_before_a_server_responds() throws Exception {
    try (Agent agent = Agents.start("a", "--consul 127.0.0.1:1")) {
      String api = "http://127.0.0.1:" + agent.httpAddress().getPort();
      assertThat(
              List.of(
                  Http.send("PUT", api + "/v1/agent/service/register", "{\"Name\":\"web\"}"),
                  Http.send("GET", api + "/v1/agent/services", ""),
                  Http.send("GET", api + "/metrics", "")))
          .allSatisfy(reply -> assertThat(reply.statusCode()).isEqualTo(200));
      await()
          .untilAsserted(
              () ->
                  assertThat(Http.send("GET", api + "/v1/paceline/overview", "").body())
                      .contains("could not register node paceline-a"));
    }
  }

  @Test
  void with_a_token_the_api_fails_closed_until_a_server_responds() throws Exception {
    AgentOptions options =
        Agents.options(
            "--node a --bind 127.0.0.1:0 --http 0 --dns 0 --consul 127.0.0.1:1",
            Map.of("CONSUL_HTTP_TOKEN", "host"));
    try (Agent agent = Agent.start(options)) {
      String api = "http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/agent/";
      assertThat(
              List.of(
                  Http.send("GET", api + "members", ""),
                  Http.send("PUT", api + "check/register", "{\"Name\":\"c\",\"TTL\":\"1h\"}"),
                  Http.send("PUT", api + "service/register", "{\"Name\":\"web\"}"),
                  Http.send("PUT", api + "maintenance?enable=true", ""),
                  Http.send("PUT", api + "leave", "")))
          .allSatisfy(
              reply -> assertThat(reply.body()).contains("could not check the request against"));
    }
  }
}
