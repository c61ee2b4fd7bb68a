package io.paceline.internal.wiring;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;
import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.dns.internal.mdns.MdnsDriver;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.util.List;

/** Exposes the multicast DNS state as metrics. */
final class MdnsMetrics {
  private static final MetricFamily IMPORTS_DROPPED =
      counter(
          "paceline.mdns.imports.dropped",
          "Instances discovered through mDNS that were not imported because of a limit.");
  private static final MetricFamily OVERFLOWS =
      counter(
          "paceline.mdns.browser.overflows",
          "Records that were dropped because the mDNS browser's cache was full.");
  private static final MetricFamily REJECTED =
      gauge(
          "paceline.mdns.rejected", "Instances that cannot be published. See the log for details.");

  private MdnsMetrics() {}

  static List<Metric> of(MdnsDriver mdns) {
    return List.of(
        IMPORTS_DROPPED.of(mdns.dropped()),
        OVERFLOWS.of(mdns.overflows()),
        REJECTED.of(mdns.rejected().size()));
  }
}
