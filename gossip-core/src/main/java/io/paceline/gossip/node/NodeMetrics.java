package io.paceline.gossip.node;

import static io.paceline.gossip.cluster.Metric.Kind.BUCKET;
import static io.paceline.gossip.cluster.Metric.Kind.COUNTER;
import static io.paceline.gossip.cluster.Metric.Kind.GAUGE;
import static io.paceline.gossip.cluster.Metric.Kind.SUM_NANOS;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.engine.EngineMetrics;
import io.paceline.gossip.message.MessageType;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.gossip.transport.TrafficCounters;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Gathers the metrics of a node under their names. Not thread-safe. */
public final class NodeMetrics {
  private static final String GOSSIP = "paceline.gossip.";

  private final List<Metric> metrics = new ArrayList<>();

  public static List<Metric> of(
      EngineMetrics engine, NettyDriver driver, List<Member> members, NodeCatalog catalog) {
    NodeMetrics gathered = new NodeMetrics();
    gathered.addEngine(engine);
    gathered.addMembers(members);
    gathered.addFreshness(catalog.snapshot().freshness());
    gathered.add(
        "paceline.checks.watches.refused", Map.of(), COUNTER, catalog.checkWatchesRefused());
    gathered.addTraffic("in", driver.traffic().received());
    gathered.addTraffic("out", driver.traffic().sent());
    driver.faults().forEach((kind, count) -> gathered.count("faults", "kind", kind, count));
    return List.copyOf(gathered.metrics);
  }

  private void addEngine(EngineMetrics engine) {
    engine.swim().forEach((counter, count) -> count("swim", "event", word(counter), count));
    engine.dropped().forEach((reason, count) -> count("dropped", "reason", word(reason), count));
    engine
        .catalog()
        .forEach(
            (counter, count) ->
                add("paceline.catalog", Map.of("event", word(counter)), COUNTER, count));
    engine
        .queued()
        .forEach((queue, size) -> add(GOSSIP + "queued", Map.of("queue", queue), GAUGE, size));
    add(GOSSIP + "health", Map.of(), GAUGE, engine.healthScore());
    addTally(engine.tally());
  }

  private void addTally(EngineMetrics.Tally tally) {
    add(GOSSIP + "user.events", Map.of(), COUNTER, tally.userEvents());
    count("queries", "direction", "in", tally.queriesReceived());
    count("queries", "direction", "out", tally.queriesAsked());
    count("push.pulls", "result", "merged", tally.pushPullsMerged());
    count("push.pulls", "result", "failed", tally.pushPullsFailed());
    addRoundTrips(tally.roundTrips());
  }

  private void addRoundTrips(EngineMetrics.RoundTrips trips) {
    String name = GOSSIP + "round.trip";
    for (int i = 0; i < trips.atMost().size(); i++) {
      long nanos = EngineMetrics.RoundTrips.BOUNDS_NANOS.get(i);
      String seconds = BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
      add(name, Map.of("le", seconds), BUCKET, trips.atMost().get(i));
    }
    add(name, Map.of("le", "+Inf"), BUCKET, trips.count());
    add(name, Map.of(), SUM_NANOS, trips.sumNanos());
  }

  private void addMembers(List<Member> members) {
    Map<MemberStatus, Integer> counts = new EnumMap<>(MemberStatus.class);
    for (MemberStatus status : MemberStatus.values()) {
      counts.put(status, 0);
    }
    int suspect = 0;
    for (Member member : members) {
      counts.merge(member.status(), 1, Integer::sum);
      suspect += member.suspect() ? 1 : 0;
    }
    counts.forEach(
        (status, count) -> add(GOSSIP + "members", Map.of("status", status.text()), GAUGE, count));
    add(GOSSIP + "members.suspect", Map.of(), GAUGE, suspect);
  }

  private void addFreshness(Freshness catalog) {
    for (Freshness.State state : Freshness.State.values()) {
      long value = state == catalog.state() ? 1 : 0;
      add("paceline.catalog.freshness", Map.of("state", word(state)), GAUGE, value);
    }
    add("paceline.catalog.staleness.seconds", Map.of(), GAUGE, catalog.age().toSeconds());
  }

  private void addTraffic(String direction, TrafficCounters traffic) {
    count("packets", "direction", direction, traffic.packets());
    count("packet.bytes", "direction", direction, traffic.packetBytes());
    count("stream.bytes", "direction", direction, traffic.streamBytes());
    for (MessageType type : MessageType.values()) {
      Map<String, String> tags = new LinkedHashMap<>();
      tags.put("direction", direction);
      tags.put("type", word(type));
      add(GOSSIP + "messages", tags, COUNTER, traffic.messages(type));
    }
  }

  private void count(String name, String tag, String value, long count) {
    add(GOSSIP + name, Map.of(tag, value), COUNTER, count);
  }

  private void add(String name, Map<String, String> tags, Metric.Kind kind, long value) {
    metrics.add(Metric.of(name, tags, kind, value));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
