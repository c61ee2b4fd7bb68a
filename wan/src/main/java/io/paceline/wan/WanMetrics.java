package io.paceline.wan;

import static io.paceline.gossip.metrics.MetricFamily.counter;
import static io.paceline.gossip.metrics.MetricFamily.duration;
import static io.paceline.gossip.metrics.MetricFamily.gauge;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.metrics.MetricFamily;
import io.paceline.wan.engine.WanStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Collects the WAN link metrics. Not thread-safe. */
final class WanMetrics {
  private static final MetricFamily MEMBERS =
      gauge("paceline.wan.members", "Members in each datacenter, local or remote.")
          .tag("datacenter");
  private static final MetricFamily GATEWAYS =
      gauge("paceline.wan.gateways", "Gateways in each datacenter, local or remote.")
          .tag("datacenter");
  private static final MetricFamily GATEWAY =
      gauge("paceline.wan.gateway", "1 if this node is a gateway; otherwise 0.");
  private static final MetricFamily SUBSCRIBERS =
      gauge("paceline.wan.subscribers", "Members that this gateway serves.");
  private static final MetricFamily STALE =
      gauge(
              "paceline.wan.stale",
              "1 while the datacenter is unreachable or its catalog is not current; otherwise 0."
                  + " The value stays at 1 even after the datacenter's instances are removed.")
          .tag("datacenter");

  private static final MetricFamily PROBLEMS =
      gauge(
          "paceline.wan.problems",
          "Problems that 'paceline datacenters' lists, such as an invalid certificate or a failing"
              + " link. A problem is still counted for a minute after it is resolved.");
  private static final MetricFamily LIMITS_REACHED =
      counter(
          "paceline.wan.limits.reached",
          "Times that a limit blocked the import or export of a datacenter, service or instance."
              + " See the log for details.");
  private static final MetricFamily ROUND_TRIP =
      duration(
              "paceline.wan.round.trip",
              "Measured round-trip time to the datacenter, summed over all links on the path.")
          .tag("datacenter");
  private static final MetricFamily LAG =
      duration(
              "paceline.wan.lag",
              "How far the imported state lags behind its source. Normally, the lag is"
                  + " half the round-trip time. If the datacenter is stale, the lag is the age of"
                  + " the imported state.")
          .tag("datacenter");
  private static final MetricFamily IMPORTED =
      gauge(
              "paceline.wan.imported.services",
              "Imported services that have an instance in the datacenter.")
          .tag("datacenter");
  private static final MetricFamily LINK_BYTES =
      counter("paceline.wan.link.bytes", "Bytes transferred on each link since it was opened.")
          .tag("datacenter")
          .tag("peer")
          .tag("direction", "in", "out");

  private final List<Metric> metrics = new ArrayList<>();

  /**
   * Returns the metrics, or an empty list if there are no known gateways, remote datacenters or
   * problems.
   */
  static List<Metric> of(WanStatus status, RemoteCatalogs wan) {
    List<RemoteDatacenter> remotes = wan.datacenters();
    if (status.gateways().isEmpty() && remotes.isEmpty() && status.problems().isEmpty()) {
      return List.of();
    }
    WanMetrics gathered = new WanMetrics();
    gathered.add(GATEWAY, status.isGateway() ? 1 : 0);
    gathered.add(SUBSCRIBERS, status.subscribers());
    gathered.add(PROBLEMS, status.problems().size());
    gathered.add(LIMITS_REACHED, status.limitsReached());
    gathered.addSize(status.datacenter(), status.members(), status.gateways());
    remotes.forEach(
        one -> gathered.addRemote(one, status.lag().getOrDefault(one.name(), Duration.ZERO)));
    gathered.addBytes(status.links(), "in", WanStatus.Link::bytesReceived);
    gathered.addBytes(status.links(), "out", WanStatus.Link::bytesSent);
    return gathered.metrics;
  }

  private void addSize(String datacenter, int members, List<String> gateways) {
    add(MEMBERS, members, datacenter);
    add(GATEWAYS, gateways.size(), datacenter);
  }

  private void addRemote(RemoteDatacenter remote, Duration lag) {
    String name = remote.name();
    addSize(name, remote.members(), remote.gateways());
    add(STALE, remote.freshness().isCurrent() ? 0 : 1, name);
    add(IMPORTED, remote.catalog().services().size(), name);
    add(LAG, lag.toNanos(), name);
    add(ROUND_TRIP, remote.roundTrip().toNanos(), name);
  }

  /**
   * Sums the bytes per peer, because two gateways briefly have two links if they dial each other.
   */
  private void addBytes(
      List<WanStatus.Link> links, String direction, ToLongFunction<WanStatus.Link> bytes) {
    record Peer(String datacenter, String name) {}
    Map<Peer, Long> sums = new LinkedHashMap<>();
    for (WanStatus.Link link : links) {
      sums.merge(new Peer(link.datacenter(), link.peer()), bytes.applyAsLong(link), Long::sum);
    }
    sums.forEach((peer, sum) -> add(LINK_BYTES, sum, peer.datacenter(), peer.name(), direction));
  }

  private void add(MetricFamily family, long value, String... tagValues) {
    metrics.add(family.of(value, tagValues));
  }
}
