package io.paceline.sidecar.agent;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;
import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.sidecar.log.AgentLog;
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
  private static final MetricFamily TARGET =
      gauge(
              "target.info",
              "Always 1. The labels are OpenTelemetry's resource attributes: the product,"
                  + " the node's name and the agent's version.")
          .tag("service_name", "paceline")
          .tag("service_instance_id")
          .tag("service_version");
  private static final MetricFamily CPU =
      new MetricFamily(
          "process.cpu", Metric.Kind.COUNTER_NANOS, "CPU time that the agent has used.", Map.of());
  private static final MetricFamily START =
      gauge("process.start.time.seconds", "When the agent started, in Unix time.");
  private static final MetricFamily MEMORY =
      gauge("process.resident.memory.bytes", "The agent's resident memory (Linux only).");

  private static final MetricFamily HEAP =
      gauge(
              "process.heap.bytes",
              "Used and maximum Java heap size. The used size includes garbage.")
          .tag("kind", "used", "max");
  private static final MetricFamily FILE_ERRORS =
      gauge(
          "paceline.agent.file.errors",
          "Errors in the configuration, service and token files. 'paceline status' lists them.");
  private static final MetricFamily LOG_DROPPED =
      counter(
          "paceline.agent.log.dropped",
          "Log lines that were dropped because the log consumer stopped reading.");

  private static final Path STATUS = Path.of("/proc/self/status");

  private ProcessMetrics() {}

  static List<Metric> of(String node, int fileErrors) {
    ProcessHandle.Info process = ProcessHandle.current().info();
    List<Metric> metrics = new ArrayList<>();
    metrics.add(TARGET.of(1, "paceline", node, AgentVersion.text()));
    process.totalCpuDuration().map(Duration::toNanos).ifPresent(time -> metrics.add(CPU.of(time)));
    process.startInstant().map(Instant::getEpochSecond).ifPresent(at -> metrics.add(START.of(at)));
    residentBytes(metrics);
    Runtime runtime = Runtime.getRuntime();
    metrics.add(HEAP.of(runtime.totalMemory() - runtime.freeMemory(), "used"));
    metrics.add(HEAP.of(runtime.maxMemory(), "max"));
    metrics.add(FILE_ERRORS.of(fileErrors));
    metrics.add(LOG_DROPPED.of(AgentLog.droppedLines()));
    return metrics;
  }

  /** Adds the resident memory metric, which is available only on Linux. */
  private static void residentBytes(List<Metric> metrics) {
    try {
      for (String line : Files.readAllLines(STATUS)) {
        if (line.startsWith("VmRSS:")) {
          long kibibytes = Long.parseLong(line.replaceAll("\\D", ""));
          metrics.add(MEMORY.of(kibibytes << 10));
        }
      }
    } catch (IOException _) {
      // Omit the metric if /proc is unavailable.
    }
  }
}
