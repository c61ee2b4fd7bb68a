package io.paceline.benchmarks.catalog;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Suspicion;
import io.paceline.catalog.Weights;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.CatalogOutbox;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.replication.ReplicationConfig;
import io.paceline.gossip.swim.DeadlineQueue;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/** A catalog replica that records its outgoing messages instead of sending them. */
final class Replica implements CatalogOutbox {
  final List<Bytes> sent = new ArrayList<>();
  final CatalogProtocol catalog;
  final CatalogPeer self;
  private final DeadlineQueue timers = new DeadlineQueue();
  long nowNanos;

  Replica(int index) {
    PeerAddress address = PeerAddress.of(new InetSocketAddress("10.0.0." + index, 7946));
    NodeEntry node = NodeEntry.builder("node-" + index, address.toString(), "dc1").build();
    self =
        new CatalogPeer(node.name(), address, node, CatalogProtocol.VERSION, Suspicion.NONE, null);
    catalog =
        new CatalogProtocol(
            node.name(),
            ReplicationConfig.DEFAULT,
            timers,
            new SplittableRandom(index),
            this,
            new HeapBudget());
    catalog.start(0, 0, index);
    catalog.onMemberUp(0, self);
  }

  void knows(Replica other) {
    catalog.onMemberUp(nowNanos, other.self);
  }

  /** Advances the clock and runs the timers that are due. */
  void pass(long millis) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    timers.run(nowNanos);
  }

  void receive(Replica from, List<Bytes> bodies) {
    bodies.forEach(body -> catalog.onMessage(nowNanos, from.self.address(), body));
  }

  static ServiceInstance instance(int service, int id, int port) {
    return ServiceInstance.builder("service-" + service)
        .id("id-" + id)
        .port(port)
        .tags("v" + id % 3, "http")
        .zone("zone-" + id % 3)
        .weights(Weights.of(10, 1))
        .meta(Map.of("version", "1.2.3"))
        .build();
  }

  @Override
  public void send(PeerAddress to, Bytes body) {
    sent.add(body);
  }

  @Override
  public void sendReliable(PeerAddress to, Bytes body) {
    sent.add(body);
  }

  @Override
  public void epochChosen(long epoch) {}

  @Override
  public void exchange(PeerAddress to, Bytes body, ObjLongConsumer<Bytes> response) {
    sent.add(body);
  }
}
