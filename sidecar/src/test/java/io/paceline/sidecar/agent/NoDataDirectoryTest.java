package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an agent accepts no registration that it would forget without being told to. */
class NoDataDirectoryTest {
  private static final String LOOPBACK = "--bind 127.0.0.1:0";
  private static final String NETWORK =
      "--allow-unencrypted --bind 0.0.0.0:0 --advertise 127.0.0.1:7946";
  private static final String WEB = "{'Name': 'web', 'Port': 80}";

  @ParameterizedTest
  @ValueSource(strings = {NETWORK, LOOPBACK + " --consul 127.0.0.1:1 --catalog-source gossip"})
  void beyond_loopback_or_with_consul_a_registration_is_refused_with_the_remedy(String options)
      throws Exception {
    try (Agent agent = start(options)) {
      assertRefused(put(agent, "/v1/agent/service/register", WEB));
      assertRefused(put(agent, "/v1/agent/check/register", "{'Name': 'disk', 'TTL': '1m'}"));
      assertRefused(put(agent, "/v1/catalog/register", "{'Node': 'db', 'Address': '10.0.0.1'}"));
      assertThat(Agents.run(agent, "register --name web --port 80").err()).contains("--data-dir");
      assertThat(services(agent)).doesNotContain("web");
    }
  }

  @Test
  void a_lease_needs_no_directory() throws Exception {
    try (Agent agent = start(NETWORK)) {
      put(agent, "/v1/paceline/lease", "{'Service': {'ID': 'web', 'Service': 'web', 'Port': 80}}");
      assertThat(services(agent)).contains("web");
    }
  }

  @Test
  void a_directory_or_none_or_loopback_lets_the_agent_accept(@TempDir Path data) throws Exception {
    for (String options :
        new String[] {LOOPBACK, NETWORK + " --data-dir none", NETWORK + " --data-dir " + data}) {
      try (Agent agent = start(options)) {
        put(agent, "/v1/agent/service/register", WEB);
        assertThat(services(agent)).as(options).contains("web");
      }
    }
    assertThat(Path.of("none")).doesNotExist();
  }

  private static Agent start(String options) throws IOException {
    return Agent.start(Agents.options("--node a --dns 127.0.0.1:0 --http 127.0.0.1:0 " + options));
  }

  private static HttpResponse<String> put(Agent agent, String path, String body) throws Exception {
    return Http.send("PUT", "http://" + Agents.http(agent) + path, body.replace('\'', '"'));
  }

  private static String services(Agent agent) throws Exception {
    return Http.send("GET", "http://" + Agents.http(agent) + "/v1/agent/services", "").body();
  }

  private static void assertRefused(HttpResponse<String> response) {
    assertThat(response.statusCode()).isEqualTo(409);
    assertThat(response.body()).contains("--data-dir DIR", "--data-dir none");
  }
}
