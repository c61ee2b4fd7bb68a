package io.paceline.sidecar.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.Http;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

class RegisterByPostTest {
  @Test
  void post_registers_a_service_unless_a_web_page_sent_it() throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      URI api = URI.create("http://127.0.0.1:" + agent.httpAddress().getPort() + "/v1/");
      HttpRequest.Builder services = HttpRequest.newBuilder(api.resolve("catalog/services"));
      HttpRequest.Builder post =
          HttpRequest.newBuilder(api.resolve("agent/service/register"))
              .POST(HttpRequest.BodyPublishers.ofString("{\"Name\": \"web\"}"));

      // A sandboxed frame has the origin "null".
      for (String origin : new String[] {"http://example.org", "null"}) {
        assertThat(send(post.copy().header("Origin", origin)).statusCode()).isEqualTo(403);
      }
      assertThat(send(services).body()).doesNotContain("web");

      assertThat(send(post).statusCode()).isEqualTo(200);
      assertThat(send(services).body()).contains("web");
    }
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
