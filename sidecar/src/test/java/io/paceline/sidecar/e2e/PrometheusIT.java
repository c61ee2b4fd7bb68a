package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.Interop;
import io.paceline.testing.PrometheusProcess;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real Prometheus that discovers its targets through an agent, and scrapes the agent. */
@Interop
class PrometheusIT {
  private static final String CONFIG =
      """
      global: {scrape_interval: 1s, scrape_timeout: 1s}
      scrape_configs:
        - job_name: consul_sd
          consul_sd_configs: [{server: "AGENT", services: [agent], refresh_interval: 1s}]
          relabel_configs: [{source_labels: [__meta_consul_service_id], target_label: id}]
      """;

  @TempDir Path directory;

  @Test
  void prometheus_finds_by_consul_sd_and_scrapes() throws Exception {
    try (RunningAgent agent = RunningAgent.start(directory, "a")) {
      String port = agent.http().substring(agent.http().indexOf(':') + 1);
      agent.cli("register", "--name", "agent", "--id", "a-1", "--port", port);
      agent.cli("register", "--name", "other", "--port", port);
      try (var prometheus =
          PrometheusProcess.start(directory, CONFIG.replace("AGENT", agent.http()))) {
        await()
            .pollInterval(Duration.ofMillis(200))
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> scraped(prometheus), List.of("consul_sd a-1 up")::equals);
      }
    }
  }

  /** Returns the job, ID and health of each active target. */
  private static List<String> scraped(PrometheusProcess prometheus) throws IOException {
    String response = prometheus.get("/api/v1/targets?state=active");
    List<String> found = new ArrayList<>();
    for (JsonElement element :
        JsonParser.parseString(response)
            .getAsJsonObject()
            .getAsJsonObject("data")
            .getAsJsonArray("activeTargets")) {
      JsonObject target = element.getAsJsonObject();
      JsonObject labels = target.getAsJsonObject("labels");
      found.add(
          labels.get("job").getAsString()
              + " "
              + labels.get("id").getAsString()
              + " "
              + target.get("health").getAsString());
    }
    return found;
  }
}
