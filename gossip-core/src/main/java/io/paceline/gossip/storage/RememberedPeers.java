package io.paceline.gossip.storage;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.message.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Selects the peers to store for the next run: alive peers, failed peers, and peers of earlier runs
 * that have not been seen since. Peers that left, also by force-leave, are dropped. Not
 * thread-safe.
 *
 * <p>After a total outage, a node may start first and restart again before it reaches any peer. Its
 * peer list must survive that, or the node would stay isolated.
 */
final class RememberedPeers {
  static final int PEERS_MAX = 1024;

  /** How long a peer is remembered after it was seen last. */
  static final Duration FORGET_AFTER = Duration.ofDays(7);

  /** Peers of earlier runs that have not been seen in this run, by name. */
  private final Map<String, RememberedPeer> unseen = new LinkedHashMap<>();

  /** When members failed during this run, by name. */
  private final Map<String, Instant> failedSince = new LinkedHashMap<>();

  /**
   * Loads the peers of the previous run. A peer stored as alive counts as last seen now, because it
   * may have been alive ever since.
   */
  void load(List<RememberedPeer> kept, Instant now) {
    for (RememberedPeer peer : kept) {
      Instant seen = peer.lastSeen().orElse(now);
      if (seen.isAfter(now.minus(FORGET_AFTER))) {
        unseen.put(peer.name(), new RememberedPeer(peer.name(), peer.address(), Optional.of(seen)));
      }
    }
  }

  /** The peers to store, most recently seen first. */
  List<RememberedPeer> remember(List<Member> members, String localName, Instant now) {
    List<RememberedPeer> peers = new ArrayList<>();
    Map<String, Instant> failed = new LinkedHashMap<>();
    for (Member member : members) {
      unseen.remove(member.name());
      boolean up = member.status().isUp();
      if (member.status() == MemberStatus.FAILED) {
        failed.put(member.name(), failedSince.getOrDefault(member.name(), now));
      }
      if (!member.name().equals(localName) && (up || failed.containsKey(member.name()))) {
        Optional<Instant> lastSeen = Optional.ofNullable(failed.get(member.name()));
        peers.add(new RememberedPeer(member.name(), PeerAddress.of(member.address()), lastSeen));
      }
    }
    failedSince.clear();
    failedSince.putAll(failed);
    peers.addAll(unseen.values());
    peers.sort(Comparator.comparing(peer -> peer.lastSeen().orElse(Instant.MAX), latestFirst()));
    return List.copyOf(peers.subList(0, Math.min(PEERS_MAX, peers.size())));
  }

  private static Comparator<Instant> latestFirst() {
    return Comparator.reverseOrder();
  }
}
