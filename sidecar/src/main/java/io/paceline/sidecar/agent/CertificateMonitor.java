package io.paceline.sidecar.agent;

import io.paceline.common.concurrent.LoggingScheduler;
import io.paceline.common.concurrent.OwnedThreads;
import io.paceline.common.tls.PemTls;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.metrics.CertificateMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Warns before an HTTP or Consul certificate expires, even if no connection uses it. The node
 * watches its WAN certificate itself. Thread-safe.
 */
final class CertificateMonitor implements AutoCloseable {
  private final Map<String, PemTls> byUse;
  private final OwnedThreads thread = new OwnedThreads("paceline-certificates");
  private final LoggingScheduler executor = new LoggingScheduler(thread);

  CertificateMonitor(Map<String, PemTls> certificates) {
    byUse = new TreeMap<>(certificates);
    byUse.remove("wan");
    for (PemTls files : byUse.values()) {
      executor.scheduleWithFixedDelay(
          () -> files.warnOfExpiry(Instant.now()), 0, 1, TimeUnit.MINUTES);
    }
  }

  /** Returns one message for each certificate that is not valid now. */
  List<String> problems() {
    Instant now = Instant.now();
    return byUse.values().stream().flatMap(files -> files.invalidDates(now).stream()).toList();
  }

  List<Metric> metrics() {
    return byUse.entrySet().stream()
        .flatMap(each -> CertificateMetrics.of(each.getKey(), each.getValue()).stream())
        .toList();
  }

  @Override
  public void close() {
    executor.shutdownNow();
    thread.join(Duration.ofSeconds(5));
  }
}
