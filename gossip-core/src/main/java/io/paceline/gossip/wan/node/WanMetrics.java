package io.paceline.gossip.wan.node;

import io.paceline.catalog.RemoteDatacenter;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.wan.Wan;
import io.paceline.gossip.wan.WanStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Gathers the metrics of links to other datacenters under their names. Not thread-safe. */
public final class WanMetrics {
  private static final String WAN = "paceline.wan.";

  private final List<Metric> metrics = new ArrayList<>();

  /** The node's other metrics, followed by these. */
  public static CompletableFuture<List<Metric>> after(
      CompletableFuture<List<Metric>> others, NodeWan wan) {
    return others.thenCombine(
        wan.status(),
        (first, status) ->
            Stream.of(first, of(status, wan), wan.certificateMetrics())
                .flatMap(List::stream)
                .toList());
  }

  /** None while the node knows no gateway, no other datacenter and no problem. */
  private static List<Metric> of(WanStatus status, Wan wan) {
    boolean known = wan.freshness().isCurrent();
    List<RemoteDatacenter> remotes = wan.datacenters();
    if (known && status.gateways().isEmpty() && remotes.isEmpty() && status.problems().isEmpty()) {
      return List.of();
    }
    WanMetrics gathered = new WanMetrics();
    gathered.gauge("gateway", Map.of(), status.isGateway() ? 1 : 0);
    gathered.gauge("subscribers", Map.of(), status.subscribers());
    gathered.gauge("problems", Map.of(), status.problems().size());
    gathered.gauge("datacenters.unknown", Map.of(), known ? 0 : 1);
    gathered.metrics.add(
        Metric.of(WAN + "limits.reached", Map.of(), Metric.Kind.COUNTER, status.limitsReached()));
    gathered.addSize(status.datacenter(), status.members(), status.gateways());
    remotes.forEach(
        one -> gathered.addRemote(one, status.lag().getOrDefault(one.name(), Duration.ZERO)));
    gathered.addBytes(status.links(), "in", WanStatus.Link::bytesReceived);
    gathered.addBytes(status.links(), "out", WanStatus.Link::bytesSent);
    return gathered.metrics;
  }

  private void addSize(String datacenter, int members, List<String> gateways) {
    gauge("members", Map.of("datacenter", datacenter), members);
    gauge("gateways", Map.of("datacenter", datacenter), gateways.size());
  }

  private void addRemote(RemoteDatacenter remote, Duration lag) {
    addSize(remote.name(), remote.members(), remote.gateways());
    Map<String, String> tags = Map.of("datacenter", remote.name());
    gauge("stale", tags, remote.freshness().isCurrent() ? 0 : 1);
    gauge("imported.services", tags, remote.catalog().services().size());
    metrics.add(Metric.of(WAN + "lag", tags, Metric.Kind.GAUGE_NANOS, lag.toNanos()));
    metrics.add(
        Metric.of(WAN + "round.trip", tags, Metric.Kind.GAUGE_NANOS, remote.roundTrip().toNanos()));
  }

  /** Two gateways that dial each other have two links for a moment, but a series must be unique. */
  private void addBytes(
      List<WanStatus.Link> links, String direction, ToLongFunction<WanStatus.Link> bytes) {
    Map<Map<String, String>, Long> sums = new LinkedHashMap<>();
    for (WanStatus.Link link : links) {
      var tags =
          Map.of("datacenter", link.datacenter(), "peer", link.peer(), "direction", direction);
      sums.merge(tags, bytes.applyAsLong(link), Long::sum);
    }
    sums.forEach(
        (tags, sum) -> metrics.add(Metric.of(WAN + "link.bytes", tags, Metric.Kind.COUNTER, sum)));
  }

  private void gauge(String name, Map<String, String> tags, long value) {
    metrics.add(Metric.of(WAN + name, tags, Metric.Kind.GAUGE, value));
  }
}
