package io.paceline.gossip.internal.storage;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.engine.PreviousRun;
import io.paceline.gossip.internal.message.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the peers to save for the next run. These are the alive and failed peers, plus any peers
 * from earlier runs that have not been seen since. Peers that left or were forced to leave are
 * dropped. Not thread-safe.
 *
 * <p>After a total outage, a node may be the first to start and then restart before reaching any
 * peer. If it lost its peer list in that restart, it would stay isolated.
 */
final class RememberedPeers {
  static final int MAX_PEERS = 1024;

  /** How long a peer is remembered after it was last seen. */
  static final Duration FORGET_AFTER = Duration.ofDays(7);

  /** Peers from earlier runs that have not been seen in this run, keyed by name. */
  private final Map<String, RememberedPeer> unseen = new LinkedHashMap<>();

  /** The time at which each member failed during this run, keyed by member name. */
  private final Map<String, Instant> failedSince = new LinkedHashMap<>();

  /** Whether the unseen peers belong to a cluster that the node has left. */
  private boolean left;

  /** Loads the peers saved by the previous run. */
  PreviousRun load(StoredPeers stored, Instant now) {
    for (RememberedPeer peer : stored.peers()) {
      if (peer.lastSeen().orElse(now).isAfter(now.minus(FORGET_AFTER))) {
        unseen.put(peer.name(), peer);
      }
    }
    left = stored.left();
    return new PreviousRun(
        left,
        unseen.values().stream()
            .map(peer -> new PreviousRun.Peer(peer.name(), peer.address()))
            .toList());
  }

  /**
   * Returns the peers to store, most recently seen first.
   *
   * @param peers all members except the local one
   * @param hasLeft whether the node has left the cluster during this run
   */
  StoredPeers remember(List<Member> peers, boolean hasLeft, Instant now) {
    if (left && !peers.isEmpty()) {
      // Forget the old peers. The node may have moved to another cluster, and contacting them would
      // merge the two clusters.
      unseen.clear();
      left = false;
    }
    unseen.replaceAll((_, peer) -> peer.lastSeen().isEmpty() ? peer.lastSeenAt(now) : peer);
    List<RememberedPeer> all = new ArrayList<>();
    Map<String, Instant> failed = new LinkedHashMap<>();
    for (Member peer : peers) {
      unseen.remove(peer.name());
      if (peer.status() == MemberStatus.FAILED) {
        failed.put(peer.name(), failedSince.getOrDefault(peer.name(), now));
      }
      if (peer.status().isUp() || peer.status() == MemberStatus.FAILED) {
        Optional<Instant> lastSeen = Optional.ofNullable(failed.get(peer.name()));
        all.add(new RememberedPeer(peer.name(), PeerAddress.of(peer.address()), lastSeen));
      }
    }
    failedSince.clear();
    failedSince.putAll(failed);
    all.addAll(unseen.values());
    all.sort(
        Comparator.comparing(
            peer -> peer.lastSeen().orElse(Instant.MAX), Comparator.reverseOrder()));
    return new StoredPeers(
        List.copyOf(all.subList(0, Math.min(MAX_PEERS, all.size()))), left || hasLeft);
  }
}
