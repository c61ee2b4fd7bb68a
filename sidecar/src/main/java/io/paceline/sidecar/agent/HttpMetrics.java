package io.paceline.sidecar.agent;

import static io.paceline.gossip.metrics.MetricFamily.counter;

import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.metrics.MetricFamily;
import io.paceline.gossip.transport.Faults;
import java.util.List;

/** The faults of the HTTP server as metrics. */
final class HttpMetrics {
  private static final MetricFamily FAULTS =
      counter(
              "paceline.http.faults",
              "Faults at the HTTP port. The kind is a phrase such as 'request refused: no"
                  + " known token', and appears when it first occurs. A kind that begins with"
                  + " 'bug:' is a bug in Paceline.")
          .tag("kind");

  private HttpMetrics() {}

  static List<Metric> of(Faults faults) {
    return faults.counts().entrySet().stream()
        .map(each -> FAULTS.of(each.getValue(), each.getKey()))
        .toList();
  }
}
