package io.paceline.sidecar.agent;

import io.paceline.gossip.cluster.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Standard process metrics, named as in the Prometheus client libraries, and {@code target_info}
 * with OpenTelemetry's resource attributes.
 */
final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");

  private ProcessMetrics() {}

  static List<Metric> of(String node) {
    ProcessHandle.Info process = ProcessHandle.current().info();
    Map<String, String> resource =
        Map.of(
            "service_name",
            "paceline",
            "service_instance_id",
            node,
            "service_version",
            AgentVersion.text());
    List<Metric> metrics = new ArrayList<>();
    metrics.add(Metric.of("target.info", resource, Metric.Kind.GAUGE, 1));
    process
        .totalCpuDuration()
        .map(Duration::toSeconds)
        .ifPresent(time -> metrics.add(metric("process.cpu.seconds", Metric.Kind.COUNTER, time)));
    process
        .startInstant()
        .map(Instant::getEpochSecond)
        .ifPresent(at -> metrics.add(metric("process.start.time.seconds", Metric.Kind.GAUGE, at)));
    residentBytes(metrics);
    return metrics;
  }

  private static Metric metric(String name, Metric.Kind kind, long value) {
    return Metric.of(name, Map.of(), kind, value);
  }

  /** Available on Linux only. */
  private static void residentBytes(List<Metric> metrics) {
    try {
      for (String line : Files.readAllLines(STATUS)) {
        if (line.startsWith("VmRSS:")) {
          long kibibytes = Long.parseLong(line.replaceAll("\\D", ""));
          metrics.add(metric("process.resident.memory.bytes", Metric.Kind.GAUGE, kibibytes << 10));
        }
      }
    } catch (IOException e) {
      // the metric is omitted
    }
  }
}
