package io.paceline.dns;

import io.paceline.testing.Http;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * Runs Prometheus with a job that discovers its targets from SRV records ({@code dns_sd_configs}).
 * Prometheus uses the system resolver to look up the SRV records and then the target addresses.
 */
final class PrometheusRun {
  private static final Pattern UP =
      Pattern.compile("\"scrapeUrl\":\"([^\"]*)\".*?\"health\":\"up\"");

  private PrometheusRun() {}

  /** Runs Prometheus until a target is up, and returns that target. */
  static String targets(Path program, Path folder) throws IOException {
    Path config = folder.resolve("prometheus.yml");
    Files.writeString(
        config,
        """
        scrape_configs:
        - job_name: web
          scrape_interval: 1s
          scrape_timeout: 1s
          dns_sd_configs:
          - names: ['_web._tcp.service.consul']
            refresh_interval: 1s
        """);
    String listen = "127.0.0.1:" + Ports.free();
    Process prometheus =
        new ProcessBuilder(
                program.toString(),
                "--config.file=" + config,
                "--storage.tsdb.path=" + folder.resolve("tsdb"),
                "--web.listen-address=" + listen)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("prometheus.log").toFile())
            .start();
    try {
      URI api = URI.create("http://" + listen + "/api/v1/targets");
      return Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions() // Prometheus may not be listening yet
          .until(() -> up(api), up -> !up.isEmpty());
    } finally {
      prometheus.destroyForcibly();
    }
  }

  private static String up(URI api) throws IOException {
    String targets = Http.send("GET", api.toString(), "").body();
    Matcher up = UP.matcher(targets);
    return up.find() ? up.group(1) : "";
  }
}
