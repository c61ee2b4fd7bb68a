package io.paceline.internal.wiring;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;
import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceView;
import io.paceline.consul.internal.reap.DeadPeerReaper;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Exposes metrics about a member's use of the Consul servers. */
final class ConsulMetrics {
  private static final MetricFamily REGISTERED =
      gauge(
          "paceline.consul.registered",
          "1 while all of this member's services are in Consul's catalog, as far as the member"
              + " knows; otherwise 0.");
  private static final MetricFamily FULL_CATALOG_WATCH =
      gauge(
          "paceline.consul.full.catalog.watch",
          "1 while the member watches Consul's whole catalog, which is expensive for the servers;"
              + " otherwise 0.");
  private static final MetricFamily STALENESS =
      gauge(
          "paceline.consul.staleness.seconds",
          "Age of the oldest data from Consul, or 0 if all of the data is current.");
  private static final MetricFamily REQUESTS =
      counter(
          "paceline.consul.requests", "Requests to Consul's servers, including those that failed.");
  private static final MetricFamily DEAD_PEERS =
      counter(
              "paceline.consul.dead.peers",
              "Dead peers that this member removed from Consul's catalog or marked as critical.")
          .tag("event", "marked_critical", "removed");

  private ConsulMetrics() {}

  static List<Metric> of(ConsulIntegration consul) {
    List<Metric> metrics = new ArrayList<>();
    metrics.add(REQUESTS.of(consul.servers().client().requests()));
    consul
        .registration()
        .ifPresent(status -> metrics.add(REGISTERED.of(status.registered() ? 1 : 0)));
    consul
        .catalog()
        .map(read -> read.snapshot())
        .ifPresent(
            read -> {
              metrics.add(STALENESS.of(staleness(read).toSeconds()));
              metrics.add(FULL_CATALOG_WATCH.of(read.freshness().isUnknown() ? 0 : 1));
            });
    consul
        .reaper()
        .map(DeadPeerReaper::counts)
        .ifPresent(
            done -> {
              metrics.add(DEAD_PEERS.of(done.markedCritical(), "marked_critical"));
              metrics.add(DEAD_PEERS.of(done.removed(), "removed"));
            });
    return metrics;
  }

  /**
   * Returns the age of the oldest data, falling back to the time since the last contact with a
   * leader.
   */
  private static Duration staleness(CatalogSnapshot consul) {
    return consul.services().stream()
        .map(ServiceView::freshness)
        .reduce(consul.sourceFreshness(), Freshness::and)
        .age();
  }
}
