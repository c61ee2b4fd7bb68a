package io.paceline.benchmarks.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Prints a line whenever a node gets a critical check in Consul's catalog, as {@code MILLIS NODE},
 * by the clock of {@code date +%s%3N}. Reads stale, every 20 ms, from whichever of the servers
 * answers.
 */
public final class CriticalNodes {
  private CriticalNodes() {}

  public static void main(String[] servers) throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    Set<String> before = Set.of();
    for (int server = 0; ; ) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(servers[server] + "/v1/health/state/critical?stale"))
              .timeout(Duration.ofSeconds(1))
              .build();
      try {
        String answer = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        Set<String> critical = new HashSet<>();
        for (JsonElement check : JsonParser.parseString(answer).getAsJsonArray()) {
          String node = check.getAsJsonObject().get("Node").getAsString();
          if (critical.add(node) && !before.contains(node)) {
            System.out.println(System.currentTimeMillis() + " " + node);
          }
        }
        before = critical;
      } catch (IOException | RuntimeException e) {
        server = (server + 1) % servers.length;
      }
      Thread.sleep(20);
    }
  }
}
