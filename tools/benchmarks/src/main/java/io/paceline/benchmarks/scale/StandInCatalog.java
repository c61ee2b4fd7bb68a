package io.paceline.benchmarks.scale;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.replication.CatalogFormat;
import io.paceline.gossip.internal.replication.CatalogOutbox;
import io.paceline.gossip.internal.replication.CatalogPeer;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.replication.ReplicationConfig;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.simulator.scale.SampleFleet;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/**
 * Adds service instances to the simulated peers in {@link StandIns}. A single {@link
 * CatalogProtocol} holds every peer's catalog log and responds on their behalf.
 */
final class StandInCatalog {
  private static final long PUBLISHED_NANOS = Duration.ofSeconds(1).toNanos();

  private StandInCatalog() {}

  /** Registers {@code instancesEach} instances on every simulated peer except the first. */
  static void attach(StandIns standIns, int instancesEach, String agent, PeerAddress agentAddress) {
    List<CatalogPeer> all =
        standIns.members().stream().map(member -> peer(member.name(), member.address())).toList();
    int owners = all.size() - 1;
    CatalogProtocol holder =
        published(
            all.get(0),
            all.get(1),
            List.of(),
            (to, body, reliable) -> {
              if (to.equals(agentAddress)) {
                standIns.sendCatalog(body, reliable);
              }
            });
    for (int i = 0; i < owners; i++) {
      List<ServiceInstance> instances =
          IntStream.iterate(i, number -> number + owners)
              .limit(instancesEach)
              .mapToObj(number -> SampleFleet.instance(number).build())
              .toList();
      holder.onMemberUp(PUBLISHED_NANOS, all.get(i + 1));
      published(
          all.get(i + 1),
          all.get(0),
          instances,
          (to, body, reliable) -> {
            // Forward only the peer's log, which is sent reliably, and drop its digests.
            if (reliable) {
              holder.onMessage(PUBLISHED_NANOS, null, body);
            }
          });
    }
    holder.onMemberUp(PUBLISHED_NANOS, peer(agent, agentAddress));
    long origin = System.nanoTime() - PUBLISHED_NANOS;
    standIns.catalog(body -> holder.onMessage(System.nanoTime() - origin, null, body));
  }

  private static CatalogProtocol published(
      CatalogPeer local, CatalogPeer peer, List<ServiceInstance> instances, Sender sender) {
    DeadlineQueue timers = new DeadlineQueue();
    CatalogProtocol catalog =
        new CatalogProtocol(
            local.name(),
            ReplicationConfig.DEFAULT,
            timers,
            new SplittableRandom(1),
            sender,
            new HeapBudget());
    catalog.start(0, 0, 1);
    instances.forEach(instance -> catalog.register(0, instance));
    catalog.onMemberUp(0, peer);
    timers.run(PUBLISHED_NANOS);
    return catalog;
  }

  private static CatalogPeer peer(String name, PeerAddress address) {
    NodeEntry node = NodeEntry.builder(name, address.host(), "dc1").build();
    return new CatalogPeer(
        name, address, node, CatalogFormat.VERSION, SuspicionLevel.NONE, null, false);
  }

  private interface Sender extends CatalogOutbox {
    void carry(PeerAddress to, Bytes body, boolean reliable);

    @Override
    default void send(PeerAddress to, Bytes body) {
      carry(to, body, false);
    }

    @Override
    default void sendReliable(PeerAddress to, Bytes body) {
      carry(to, body, true);
    }

    /** Does nothing, because the simulated peers never need to fetch logs from the agent. */
    @Override
    default void exchange(PeerAddress to, Bytes body, ObjLongConsumer<Bytes> response) {}

    @Override
    default void epochChosen(long epoch) {}
  }
}
