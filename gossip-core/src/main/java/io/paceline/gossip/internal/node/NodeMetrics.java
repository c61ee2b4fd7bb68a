package io.paceline.gossip.internal.node;

import static io.paceline.gossip.internal.metrics.MetricFamily.counter;
import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;
import static io.paceline.gossip.internal.metrics.MetricFamily.histogram;
import static io.paceline.gossip.internal.metrics.MetricFamily.word;

import io.paceline.catalog.Freshness;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.memory.HeapUsage;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.engine.EngineMetrics;
import io.paceline.gossip.internal.message.MessageType;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.gossip.internal.replication.CatalogCounter;
import io.paceline.gossip.internal.serf.SerfDrop;
import io.paceline.gossip.internal.swim.SwimCounter;
import io.paceline.gossip.internal.transport.NettyDriver;
import io.paceline.gossip.internal.transport.TrafficCounters;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/** Declares and collects a node's metrics. Not thread-safe. */
final class NodeMetrics {
  private static final MetricFamily MEMBERS =
      gauge("paceline.gossip.members", "Members in each status, including this node.")
          .tag("status", MemberStatus.values());
  private static final MetricFamily SUSPECTS =
      gauge(
          "paceline.gossip.members.suspect",
          "Members that are currently suspected of having failed.");
  private static final MetricFamily HEALTH =
      gauge(
          "paceline.gossip.health.score",
          "Local health score, from 0 (healthy) to 7. If it stays above 0, this process"
              + " or its network is slow.");
  private static final MetricFamily QUEUED =
      gauge("paceline.gossip.queued", "Broadcasts waiting to be sent.")
          .tag("queue", "membership", "intents", "queries", "events");
  private static final MetricFamily SWIM =
      counter("paceline.gossip.swim.events", "Failure detector events.")
          .tag("event", SwimCounter.values());
  private static final MetricFamily ROUND_TRIP =
      histogram(
          "paceline.gossip.round.trip", "Round-trip time of direct pings that were acked in time.");
  private static final MetricFamily PUSH_PULLS =
      counter(
              "paceline.gossip.push.pulls",
              "Push/pulls (full state exchanges) that this node started.")
          .tag("result", "merged", "failed");
  private static final MetricFamily USER_EVENTS =
      counter("paceline.gossip.user.events", "User events that were delivered to this node.");

  private static final MetricFamily PACKETS =
      counter("paceline.gossip.packets", "Gossip datagrams.").tag("direction", "in", "out");
  private static final MetricFamily PACKET_BYTES =
      counter(
              "paceline.gossip.packet.bytes",
              "Bytes of gossip datagrams, excluding UDP and IP headers.")
          .tag("direction", "in", "out");
  private static final MetricFamily STREAM_BYTES =
      counter(
              "paceline.gossip.stream.bytes",
              "Bytes of gossip over TCP, excluding TCP and IP headers.")
          .tag("direction", "in", "out");
  private static final MetricFamily MESSAGES =
      counter("paceline.gossip.messages", "Gossip messages over both UDP and TCP.")
          .tag("direction", "in", "out")
          .tag("type", MessageType.values());
  private static final MetricFamily DROPPED =
      counter(
              "paceline.gossip.dropped",
              "Dropped Serf messages (join and leave announcements, events and queries).")
          .tag("reason", SerfDrop.values());
  private static final MetricFamily FAULTS =
      counter(
              "paceline.gossip.faults",
              "Errors on the gossip ports. The kind label is a phrase such as 'malformed"
                  + " packet: UNDECRYPTABLE'. Each label value appears only after that error"
                  + " first occurs. A value that begins with 'bug:' indicates a bug in Paceline.")
          .tag("kind");

  private static final MetricFamily FRESHNESS =
      gauge(
              "paceline.catalog.freshness",
              "State of the gossip catalog: the value is 1 for the active state and 0 for the"
                  + " others. The catalog is stale while this node is rejecting changes from at"
                  + " least one member.")
          .tag("state", Freshness.State.values());
  private static final MetricFamily STALENESS =
      gauge(
          "paceline.catalog.staleness.seconds",
          "How long the gossip catalog has been stale, or 0 if it is not stale.");
  private static final MetricFamily HEAP_BYTES =
      gauge("paceline.heap.share.bytes", "Memory used in each share (a budgeted part of the heap).")
          .tag("share", HeapShare.values());
  private static final MetricFamily HEAP_UTILIZATION =
      gauge(
              "paceline.heap.share.utilization.percent",
              "How close each share is to its limit. At 100, the node rejects new data"
                  + " from the share's largest consumer. Caches always report 0, because their"
                  + " data can be evicted.")
          .tag("share", HeapShare.values());
  private static final MetricFamily CATALOG =
      counter("paceline.catalog.replication.events", "Catalog replication events.")
          .tag("event", CatalogCounter.values());
  private static final MetricFamily CHECK_WATCHES_REFUSED =
      counter(
          "paceline.checks.watches.refused",
          "Times that a health check could not keep a connection open to detect crashes, because"
              + " too many other checks already had one open.");

  private final List<Metric> metrics = new ArrayList<>();

  static List<Metric> of(
      EngineMetrics engine, NettyDriver driver, List<Member> members, NodeCatalog catalog) {
    NodeMetrics gathered = new NodeMetrics();
    gathered.addEngine(engine);
    gathered.addMembers(members);
    driver.heap().usage().forEach(gathered::addHeap);
    gathered.addFreshness(catalog.serviceCatalog().snapshot().freshness().and(engine.rejected()));
    gathered.add(CHECK_WATCHES_REFUSED, catalog.checkWatchesRefused());
    gathered.addTraffic("in", driver.traffic().received());
    gathered.addTraffic("out", driver.traffic().sent());
    driver.faults().forEach((kind, count) -> gathered.add(FAULTS, count, kind));
    return List.copyOf(gathered.metrics);
  }

  private void addEngine(EngineMetrics engine) {
    engine.swim().forEach((counter, count) -> add(SWIM, count, word(counter)));
    engine.dropped().forEach((reason, count) -> add(DROPPED, count, word(reason)));
    engine.catalog().forEach((counter, count) -> add(CATALOG, count, word(counter)));

    engine.queued().forEach((queue, size) -> add(QUEUED, size, queue));
    add(HEALTH, engine.healthScore());
    add(USER_EVENTS, engine.userEvents());
    add(PUSH_PULLS, engine.pushPullsMerged(), "merged");
    add(PUSH_PULLS, engine.pushPullsFailed(), "failed");
    addRoundTrips(engine.roundTrips());
  }

  private void addHeap(HeapUsage usage) {
    add(HEAP_BYTES, usage.bytes(), word(usage.share()));
    add(HEAP_UTILIZATION, usage.utilizationPercent(), word(usage.share()));
  }

  private void addRoundTrips(EngineMetrics.RoundTrips trips) {
    for (int i = 0; i < trips.atMost().size(); i++) {
      long nanos = EngineMetrics.RoundTrips.BOUNDS_NANOS.get(i);
      String seconds = BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
      add(ROUND_TRIP, trips.atMost().get(i), seconds);
    }
    add(ROUND_TRIP, trips.count(), "+Inf");
    metrics.add(ROUND_TRIP.sum(trips.sumNanos()));
  }

  private void addMembers(List<Member> members) {
    for (MemberStatus status : MemberStatus.values()) {
      add(MEMBERS, members.stream().filter(each -> each.status() == status).count(), word(status));
    }
    add(SUSPECTS, members.stream().filter(Member::suspect).count());
  }

  private void addFreshness(Freshness catalog) {
    for (Freshness.State state : Freshness.State.values()) {
      add(FRESHNESS, state == catalog.state() ? 1 : 0, word(state));
    }
    add(STALENESS, catalog.age().toSeconds());
  }

  private void addTraffic(String direction, TrafficCounters traffic) {
    add(PACKETS, traffic.packets(), direction);
    add(PACKET_BYTES, traffic.packetBytes(), direction);
    add(STREAM_BYTES, traffic.streamBytes(), direction);
    for (MessageType type : MessageType.values()) {
      add(MESSAGES, traffic.messages(type), direction, word(type));
    }
  }

  private void add(MetricFamily family, long value, String... tagValues) {
    metrics.add(family.of(value, tagValues));
  }
}
