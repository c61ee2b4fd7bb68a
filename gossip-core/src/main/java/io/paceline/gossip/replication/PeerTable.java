package io.paceline.gossip.replication;

import io.paceline.catalog.Suspicion;
import io.paceline.collect.SortedTree;
import io.paceline.gossip.message.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The alive and suspect peers, with random selection. */
final class PeerTable {
  /**
   * The peers at one moment.
   *
   * @param capable those that support the catalog protocol; only these are selected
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

    /** The name must be new. A suspect does not take its address from a successor. */
    Index with(CatalogPeer peer) {
      boolean owns = peer.suspicion() == Suspicion.NONE || byAddress.get(peer.address()) == null;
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
      CatalogPeer owner = byAddress.get(old.address()); // another one may have taken it over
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

  /** Replaces all peers. */
  void preload(Index peers) {
    index = peers;
  }

  /** A member appears or changes. */
  void put(CatalogPeer peer) {
    index = index.without(peer.name()).with(peer);
  }

  void remove(String name) {
    index = index.without(name);
  }

  /** A member that may own a log and be sent something. */
  @Nullable CatalogPeer capable(String name) {
    return index.capable.get(name);
  }

  /** All capable members, ordered by name. */
  List<CatalogPeer> allCapable() {
    return index.capable.values();
  }

  int capableCount() {
    return index.capable.size();
  }

  /** A member that is alive or suspect. */
  @Nullable CatalogPeer up(String name) {
    return index.get(name);
  }

  /** The capable member with this address. */
  @Nullable CatalogPeer capableAt(@Nullable PeerAddress address) {
    CatalogPeer peer = address == null ? null : index.byAddress.get(address);
    return peer != null && peer.isCapable() ? peer : null;
  }

  /** A capable member, chosen at random. */
  Optional<CatalogPeer> randomOne() {
    List<CatalogPeer> all = index.capable.values();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  /** Up to {@code wanted} distinct capable members, chosen at random. */
  List<CatalogPeer> random(int wanted, List<String> except) {
    return index.capable.random(random, wanted, peer -> !except.contains(peer.name()));
  }
}
