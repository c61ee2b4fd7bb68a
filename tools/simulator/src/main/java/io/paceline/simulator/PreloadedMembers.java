package io.paceline.simulator;

import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.DefaultGossipEngine;
import io.paceline.gossip.internal.engine.GossipEngine;
import io.paceline.gossip.internal.replication.CatalogPeer;
import io.paceline.gossip.internal.swim.MemberSize;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.simulator.mutation.Internals;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Starts engines preloaded with the member list of a converged cluster. Preloaded members trigger
 * no verification, broadcasts or events. All engines share each layer's immutable index, so an
 * engine uses additional memory only for later changes.
 *
 * <p>The production engine has no API for preloading, so this class sets its private fields by
 * reflection.
 */
final class PreloadedMembers {
  /** The end-of-list sentinel used by the member table's slot lists. */
  private static final int END = -1;

  private final SwimMember[] bySlot;
  private final long heapBytes;
  private final SnapshotBuilder nodes = new SnapshotBuilder();
  private Internals index = Internals.ofClass("swim.MemberIndex").get("EMPTY");
  private Internals watchRing = Internals.ofClass("swim.WatchRing").get("EMPTY");
  private Internals peers = Internals.ofClass("replication.PeerTable$Index").get("EMPTY");
  private SortedTree<String, Object> entries = SortedTree.empty();

  /**
   * Creates the shared state.
   *
   * @param members alive Paceline members with distinct names, including each engine's local member
   * @param tags the decoded metadata, which is the same for all members
   */
  PreloadedMembers(List<SwimMember> members, Map<String, String> tags) {
    bySlot = members.toArray(SwimMember[]::new);
    heapBytes = members.stream().mapToLong(MemberSize::of).sum();
    Internals slots = Internals.ofClass("swim.MemberIndex$Slot");
    Internals serfEntries = Internals.ofClass("serf.MemberEntry");
    for (int slot = 0; slot < bySlot.length; slot++) {
      SwimMember member = bySlot[slot];
      index = index.call("with", slots.create(slot, member), null);
      watchRing = watchRing.call("with", member.name());
      Internals entry = serfEntries.call("of", member, tags, MemberStatus.ALIVE, 0L);
      entries = entries.with(member.name(), entry.value());
      CatalogPeer peer = CatalogPeer.of(member, tags);
      peers = peers.call("with", peer);
      nodes.putNode(peer.node());
    }
  }

  /**
   * Starts a {@link DefaultGossipEngine}, loading the members after its catalog starts and before
   * its membership protocol starts.
   */
  void start(GossipEngine layered, long nowNanos) {
    Internals engine = new Internals(layered);
    engine.call("startCatalog", nowNanos);
    loadSwim(engine.get("swim"));
    loadSerf(engine.get("serf").get("directory"));
    loadCatalog(engine.get("catalog"), nowNanos);
    engine.call("startMembership", nowNanos);
  }

  private void loadSwim(Internals swim) {
    swim.get("outboundWatches").set("ring", watchRing);
    Internals table = swim.get("context").get("table");
    table.set("index", index);
    table.set("heapBytes", heapBytes);
    table.call("grow", bySlot.length);
    System.arraycopy(bySlot, 0, table.get("bySlot").value(), 0, bySlot.length);

    // Each engine probes the members in its own random order.
    RandomGenerator random = (RandomGenerator) table.get("random").value();
    Internals ring = table.get("ring");
    Internals contacts = table.get("contacts");
    Method insertBefore = ring.method("insertBefore");
    for (int slot = 0; slot < bySlot.length; slot++) {
      ring.call(insertBefore, random.nextInt(END, slot), slot);
      contacts.call(insertBefore, random.nextInt(END, slot), slot);
    }
  }

  private void loadSerf(Internals directory) {
    directory.set("byName", entries);
    directory.set("heapBytes", heapBytes);
    directory.call("changed");
  }

  private void loadCatalog(Internals catalog, long nowNanos) {
    catalog.get("peers").set("index", peers.call("without", catalog.get("localName")));
    catalog.get("view").get("builder").set("nodes", new Internals(nodes).get("nodes"));
    if (bySlot.length > 1) {
      catalog.get("publication").call("onPeerAvailable", nowNanos);
    }
  }
}
