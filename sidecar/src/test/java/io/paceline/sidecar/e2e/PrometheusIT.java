package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real Prometheus that discovers its targets through an agent, and scrapes the agent. */
@Interop
class PrometheusIT {
  /** No other test uses this loopback address, so the fixed port is free. */
  private static final String ADDRESS = "127.0.9.90:19090";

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
      Process prometheus = start(CONFIG.replace("AGENT", agent.http()));
      try {
        await()
            .pollInterval(Duration.ofMillis(200))
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(PrometheusIT::scraped, List.of("consul_sd a-1 up")::equals);
      } finally {
        prometheus.destroyForcibly();
      }
    }
  }

  private Process start(String config) throws IOException {
    Path file = Files.writeString(directory.resolve("prometheus.yml"), config);
    return new ProcessBuilder(
            RealProgram.PROMETHEUS.path().toString(),
            "--config.file=" + file,
            "--storage.tsdb.path=" + directory.resolve("tsdb"),
            "--web.listen-address=" + ADDRESS)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("prometheus.log").toFile())
        .start();
  }

  /** Returns the job, ID and health of each active target. */
  private static List<String> scraped() throws IOException {
    String response = Http.get("http://" + ADDRESS + "/api/v1/targets?state=active");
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
