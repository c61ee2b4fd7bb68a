package io.paceline.gossip.internal.replication;

import io.paceline.catalog.SuspicionLevel;
import io.paceline.common.internal.collect.SortedTree;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.SwimMath;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A table of alive and suspect peers that supports random selection. */
final class PeerTable {
  /**
   * A snapshot of the peers.
   *
   * @param capable the peers that support the catalog protocol; only these are eligible for random
   *     selection
   */
  record Index(
      SortedTree<String, CatalogPeer> capable,
      SortedTree<String, CatalogPeer> incapable,
      SortedTree<PeerAddress, CatalogPeer> byAddress) {
    static final Index EMPTY =
        new Index(SortedTree.empty(), SortedTree.empty(), SortedTree.empty());

    @Nullable CatalogPeer get(String name) {
      CatalogPeer peer = capable.get(name);
      return peer == null ? incapable.get(name) : peer;
    }

    /**
     * Returns a copy with the given peer added. Its name must not already be present. If the peer
     * is suspect and another member has since taken its address, the address stays mapped to that
     * member.
     */
    Index with(CatalogPeer peer) {
      boolean owns =
          peer.suspicion() == SuspicionLevel.NONE || byAddress.get(peer.address()) == null;
      return new Index(
          peer.isCapable() ? capable.with(peer.name(), peer) : capable,
          peer.isCapable() ? incapable : incapable.with(peer.name(), peer),
          owns ? byAddress.with(peer.address(), peer) : byAddress);
    }

    Index without(String name) {
      CatalogPeer old = get(name);
      if (old == null) {
        return this;
      }
      // Remove the address mapping only if no other peer has taken over the address.
      CatalogPeer owner = byAddress.get(old.address());
      return new Index(
          capable.without(name),
          incapable.without(name),
          owner != null && owner.name().equals(name)
              ? byAddress.without(old.address())
              : byAddress);
    }
  }

  private final RandomGenerator random;
  private Index index = Index.EMPTY;

  PeerTable(RandomGenerator random) {
    this.random = random;
  }

  void put(CatalogPeer peer) {
    index = index.without(peer.name()).with(peer);
  }

  void remove(String name) {
    index = index.without(name);
  }

  /** Returns the peer with this name if it supports the catalog protocol. */
  @Nullable CatalogPeer capable(String name) {
    return index.capable.get(name);
  }

  /** Returns all catalog-capable members, ordered by name. */
  List<CatalogPeer> allCapable() {
    return index.capable.values();
  }

  int capableCount() {
    return index.capable.size();
  }

  /** Returns the peer with this name if it is alive or suspect. */
  @Nullable CatalogPeer up(String name) {
    return index.get(name);
  }

  /** Returns the catalog-capable member with this address. */
  @Nullable CatalogPeer capableAt(@Nullable PeerAddress address) {
    CatalogPeer peer = address == null ? null : index.byAddress.get(address);
    return peer != null && peer.isCapable() ? peer : null;
  }

  /** See {@link SwimMath#isChosenToSend}. */
  boolean isChosenToSend() {
    return SwimMath.isChosenToSend(random, capableCount() + 1);
  }

  /** Returns a catalog-capable member, chosen at random. */
  Optional<CatalogPeer> randomOne() {
    List<CatalogPeer> all = index.capable.values();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  /** Returns up to {@code wanted} distinct catalog-capable members, chosen at random. */
  List<CatalogPeer> random(int wanted, List<String> except) {
    return index.capable.random(random, wanted, peer -> !except.contains(peer.name()));
  }
}
