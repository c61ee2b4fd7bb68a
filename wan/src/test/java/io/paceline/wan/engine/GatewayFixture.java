package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.cluster.Member;
import io.paceline.testing.FuzzRules;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hello;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.OriginState;
import io.paceline.wan.engine.WanMessage.PoolInfo;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Runs the only gateway in the "east" datacenter, configured to import "web". Tests act as the
 * gateway's peers.
 */
final class GatewayFixture implements WanOutbox {
  static final TopicName WEB = topic("west", "web", "east");

  static final TopicName DIRECTORY = TopicName.directory("west", "east");

  /** The per-peer memory limit for imports. */
  static final int PEER_BYTES = (32 << 20) / 100 * 29 / 2;

  final HeapBudget heap;
  final WanEngine engine;
  final List<String> warnings = new ArrayList<>();
  final List<String> events = new ArrayList<>();
  long nowNanos;
  private long ids;

  GatewayFixture() {
    this(32 << 20, "west", "south");
  }

  GatewayFixture(long heapBytes, String... datacenters) {
    heap = new HeapBudget(heapBytes);
    WanConfig config =
        WanConfig.builder()
            .candidate(true)
            .datacenters(List.of(datacenters))
            .exports(List.of("*"))
            .build();
    Member local = member("local", "east", config);
    engine =
        new WanEngine(
            0,
            config,
            new LanPool(local, List.of(local)),
            new WanMemory(1, Map.of(), Map.of()),
            new SplittableRandom(1),
            this,
            heap);
    engine.onCatalog(0, new SnapshotBuilder().snapshot());
    engine.onImports(0, Map.of("web", true));
    advance(Duration.ofSeconds(2));
  }

  static Member member(String name, String datacenter, WanConfig config) {
    Map<String, String> tags = new LinkedHashMap<>(LanPool.tags(config, 8302));
    tags.put("dc", datacenter);
    return Member.builder(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))
        .tags(tags)
        .build();
  }

  static Route route(String datacenter, List<Hop> path) {
    long poolId = Integer.toUnsignedLong(datacenter.hashCode());
    return new Route(path, 0, OriginState.CURRENT, 0, new PoolInfo(poolId, 1, List.of(), false));
  }

  static TopicName topic(String datacenter, String service, String reader) {
    return new TopicName(datacenter, Optional.of(service), reader, Purpose.LOOKUP);
  }

  /** Returns a directory entry that lists the given service. */
  static Map<String, Bytes> listed(String service) {
    return Map.of(service, EntryCodec.service(service, List.of()).encoded());
  }

  RemoteDatacenter west() {
    return engine.datacenters().stream()
        .filter(each -> each.name().equals("west"))
        .findAny()
        .orElseThrow();
  }

  void advance(Duration time) {
    nowNanos += time.toNanos();
    engine.onDeadline(nowNanos);
  }

  Peer accept(boolean inPool) {
    Peer peer = new Peer();
    engine.onAccepted(nowNanos, peer, inPool);
    return peer;
  }

  Peer linkTo(String datacenter) {
    Peer peer = open(datacenter, true);
    peer.deliver(route(datacenter, List.of(new Hop(ids, datacenter))));
    // After receiving a route, the gateway doesn't subscribe until its next round.
    advance(Duration.ofMillis(50));
    return peer;
  }

  /** Links to the "west" datacenter, which exports "web". */
  Peer linkToWest() {
    Peer west = linkTo("west");
    west.update(DIRECTORY, false, listed("web"));
    return west;
  }

  Peer open(String datacenter, boolean gateway) {
    Peer peer = accept(!gateway);
    peer.deliver(
        new Hello(
            "peer",
            0,
            gateway,
            route(datacenter, List.of(new Hop(++ids, datacenter))),
            FailoverPolicy.DEFAULT));
    peer.deliver(new Heartbeat(false, 0, 0));
    return peer;
  }

  /** The far end of a stream. */
  final class Peer implements WanStream {
    private final List<WanMessage> received = new ArrayList<>();
    boolean closed;
    boolean writable = true;

    void deliver(WanMessage message) {
      engine.onMessage(nowNanos, this, WanCodec.encode(message));
    }

    /** Sends an update in response to the most recent subscription to the topic. */
    void update(TopicName topic, boolean more, Map<String, Bytes> entries, String... removed) {
      Subscribe last =
          received(Subscribe.class).stream()
              .filter(each -> each.topic().equals(topic))
              .reduce((a, b) -> b)
              .orElseThrow();
      deliver(
          new Update(
              topic,
              last.serial(),
              false,
              more,
              true,
              OptionalLong.empty(),
              entries,
              List.of(removed)));
    }

    <T> List<T> received(Class<T> type) {
      return received.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void send(Bytes message) {
      received.add(FuzzRules.decodeOwn(() -> WanCodec.decode(message)));
    }

    @Override
    public boolean isWritable() {
      return writable;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  @Override
  public WanStream connect(HostAndPort address, boolean inPool) {
    return new Peer();
  }

  @Override
  public void store(List<String> lines) {}

  @Override
  public void info(String text) {
    events.add(text);
  }

  @Override
  public void warn(String text) {
    warnings.add(text);
  }
}
