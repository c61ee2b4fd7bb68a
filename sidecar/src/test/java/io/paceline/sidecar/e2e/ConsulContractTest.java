package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.paceline.sidecar.agent.Agent;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.e2e.ConsulDifferences.Difference;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Replays requests recorded from a real Consul agent against a Paceline agent. It compares status,
 * content type, the presence of Consul's headers and every JSON field. {@link ConsulDifferences}
 * lists the intended differences with their reasons.
 */
class ConsulContractTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int REQUESTS = 145;

  /** Catalog entries that the recording depends on but doesn't register itself. */
  private static final List<String> CATALOG =
      List.of(
          """
          {"Node": "n1", "Address": "10.0.0.1", "NodeMeta": {"rack": "r1"},
           "TaggedAddresses": {"lan": "10.0.0.1", "wan": "198.51.100.1"},
           "Service": {"ID": "webA", "Service": "web", "Tags": ["v2", "blue"], "Port": 8080,
                       "Address": "10.0.0.5", "Meta": {"version": "2"},
                       "Weights": {"Passing": 10, "Warning": 1}}}
          """,
          """
          {"Node": "n1", "SkipNodeUpdate": true,
           "Service": {"ID": "webB", "Service": "web", "Tags": ["v1"], "Port": 8081}}
          """,
          """
          {"Node": "n2", "Address": "10.0.0.2",
           "Service": {"ID": "webC", "Service": "web", "Port": 8082},
           "Check": {"CheckID": "c", "Name": "c", "ServiceID": "webC", "Status": "critical",
                     "Output": "connection refused"}}
          """,
          """
          {"Node": "n3", "Address": "10.0.0.3",
           "Service": {"ID": "webD", "Service": "web", "Port": 8083},
           "Check": {"CheckID": "d", "Name": "d", "ServiceID": "webD", "Status": "warning"}}
          """);

  @Test
  void responses_match_the_consul_recording_except_for_listed_differences() throws IOException {
    List<HttpExchange> recorded = HttpExchange.recorded();
    assertThat(recorded).hasSize(REQUESTS);
    HttpExchange self =
        recorded.stream()
            .filter(e -> e.request().endsWith("/agent/self"))
            .findFirst()
            .orElseThrow();
    List<Difference> listed = new ArrayList<>(ConsulDifferences.ALL);
    listed.addAll(ConsulDifferences.OF_RECORDING);
    AnswerComparison comparison = new AnswerComparison(listed);
    try (Agent agent = start(self)) {
      for (HttpExchange exchange : recorded) {
        comparison.add(exchange, exchange.at(Agents.http(agent)));
      }
    }
    assertThat(comparison.unexpected()).as("differences that are not listed").isEmpty();
    assertThat(comparison.unused()).as("listed, but not different").isEmpty();
  }

  @Test
  @Interop
  void responses_match_a_live_consul_except_for_listed_differences() throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev("-hcl=disable_coordinates=false");
        Agent agent = start(HttpExchange.ask(consul.http(), "GET /v1/agent/self", ""))) {
      CATALOG.forEach(body -> register(consul.http(), body));
      storeCoordinate(consul);
      List<Difference> listed = new ArrayList<>(ConsulDifferences.ALL);
      listed.addAll(ConsulDifferences.OF_1_14);
      AnswerComparison comparison = new AnswerComparison(listed);
      for (HttpExchange exchange : HttpExchange.recorded()) {
        compare(comparison, exchange, consul.http(), Agents.http(agent));
      }
      assertThat(comparison.unexpected()).as("differences that are not listed").isEmpty();
      assertThat(comparison.unused())
          .as("listed, but not different")
          .doesNotContainAnyElementsOf(ConsulDifferences.OF_1_14);
    }
  }

  /**
   * Stores the server's network coordinate so that {@code ?near} sorting works. Consul would
   * otherwise store it at a random time after the first 15 s.
   */
  private static void storeCoordinate(ConsulProcess consul) throws IOException {
    consul.put(
        "/v1/coordinate/update",
        """
        {"Node": "srv1", "Coord": {"Vec": [0, 0, 0, 0, 0, 0, 0, 0], "Error": 1.5, "Height": 1e-5}}
        """);
    await().until(() -> consul.get("/v1/coordinate/nodes").contains("srv1"));
  }

  /**
   * Compares the two responses. A mismatched GET is retried against Consul, because its agent syncs
   * to the catalog with a short delay.
   */
  private static void compare(
      AnswerComparison comparison, HttpExchange exchange, String consul, String agent)
      throws IOException {
    HttpExchange ours = exchange.at(agent);
    HttpExchange theirs = exchange.at(consul);
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (exchange.request().startsWith("GET ")
        && !comparison.same(theirs, ours)
        && System.nanoTime() < end) {
      theirs = exchange.at(consul);
    }
    comparison.add(theirs, ours);
  }

  /** Starts an agent with the same tags and catalog as the Consul agent. */
  private static Agent start(HttpExchange self) throws IOException {
    List<String> options = new ArrayList<>();
    JsonObject tags =
        self.content().getAsJsonObject().getAsJsonObject("Member").getAsJsonObject("Tags");
    for (String key : tags.keySet()) {
      options.addAll(List.of("--tag", key + "=" + tags.get(key).getAsString()));
    }
    Agent agent = Agents.start("srv1", String.join(" ", options));
    CATALOG.forEach(body -> register(Agents.http(agent), body));
    return agent;
  }

  private static void register(String server, String body) {
    try {
      HttpExchange done = HttpExchange.ask(server, "PUT /v1/catalog/register", body);
      assertThat(done.status()).as("%s: %s", body, done.content()).isEqualTo(200);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
