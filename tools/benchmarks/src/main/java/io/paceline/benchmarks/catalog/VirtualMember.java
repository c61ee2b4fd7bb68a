package io.paceline.benchmarks.catalog;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Suspicion;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.CatalogOutbox;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.replication.ReplicationConfig;
import io.paceline.gossip.swim.DeadlineQueue;
import java.util.SplittableRandom;
import java.util.function.ObjLongConsumer;

/** One catalog on the network of {@link VirtualMembers}. */
final class VirtualMember implements CatalogOutbox {
  final String name;
  final PeerAddress address;
  final boolean isStub;

  CatalogProtocol catalog;
  DeadlineQueue timers = new DeadlineQueue();

  private final VirtualMembers network;
  private final long bootId;

  private CatalogSnapshot counted;
  private int showing;

  VirtualMember(String name, PeerAddress address, boolean isStub, VirtualMembers network) {
    this.name = name;
    this.address = address;
    this.isStub = isStub;
    this.network = network;
    this.bootId = network.random().nextLong();
    this.catalog = blank();
    this.counted = catalog.snapshot();
  }

  private CatalogProtocol blank() {
    return new CatalogProtocol(
        name,
        ReplicationConfig.DEFAULT,
        timers,
        new SplittableRandom(bootId),
        this,
        new HeapBudget());
  }

  void start(long nowNanos) {
    catalog.start(nowNanos, 0, bootId);
    knows(nowNanos, this);
  }

  void knows(long nowNanos, VirtualMember other) {
    NodeEntry node = NodeEntry.builder(other.name, other.address.host(), "dc1").build();
    catalog.onMemberUp(
        nowNanos,
        new CatalogPeer(
            other.name, other.address, node, CatalogProtocol.VERSION, Suspicion.NONE, null));
  }

  /** Returns the number of instances in this member's catalog. */
  int showing() {
    CatalogSnapshot snapshot = catalog.snapshot();
    if (snapshot != counted) {
      counted = snapshot;
      showing = snapshot.services().stream().mapToInt(view -> view.entries().size()).sum();
    }
    return showing;
  }

  /** Returns whether this member's catalog contains the given version of an instance. */
  boolean shows(String node, ServiceInstance wanted) {
    for (ServiceEntry entry : catalog.snapshot().service(wanted.service()).entries()) {
      ServiceInstance shown = entry.instance();
      if (shown.node().orElseThrow().equals(node) && shown.id().equals(wanted.id())) {
        return shown.port() == wanted.port();
      }
    }
    return false;
  }

  /** Discards the catalog so that it can be garbage collected. */
  void forget() {
    timers = new DeadlineQueue();
    catalog = blank();
    counted = catalog.snapshot();
  }

  @Override
  public void send(PeerAddress to, Bytes body) {
    network.carry(this, to, body, false);
  }

  @Override
  public void sendReliable(PeerAddress to, Bytes body) {
    network.carry(this, to, body, true);
  }

  @Override
  public void epochChosen(long epoch) {
    // The benchmark does not persist state.
  }

  @Override
  public void exchange(PeerAddress to, Bytes body, ObjLongConsumer<Bytes> response) {
    network.exchange(to, body, response);
  }
}
