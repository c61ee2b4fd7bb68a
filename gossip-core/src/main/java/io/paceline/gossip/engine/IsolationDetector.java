package io.paceline.gossip.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the local member is cut off from its cluster, rather than its peers dead (rule
 * F4). It sends nothing.
 *
 * <p>When a peer is declared dead, it looks at the time since that peer became suspect. The member
 * is isolated if it has heard from fewer peers in that time than it has lost, or than half of its
 * peers. Suspect peers count as lost, so the verdict comes with the first death. In a large cluster
 * a member hears from few peers within seconds, so there {@link #WITNESSES} stand in for half.
 *
 * <p>A suspicion that no peer confirms takes half a minute to expire. A member that hears no peer
 * at all does not wait for that, and judges after {@link #SILENT_PROBES}.
 *
 * <p>A peer whose host refuses connections has crashed, so it counts neither as lost nor as a peer.
 * {@link LostPeerChecks} finds that out.
 */
final class IsolationDetector {
  /** After this time, members that still reach each other accept that the lost ones are dead. */
  static final Duration HOLD = Duration.ofMinutes(5);

  /** Probes and the broadcasts of one suspicion bring packets from about twice as many peers. */
  private static final int WITNESSES = 6;

  /** In this many probe intervals, a member that is in contact is pinged several times. */
  private static final int SILENT_PROBES = 8;

  private record Death(String peer, long suspectedNanos) {}

  /** Since when each peer is suspect, oldest first. */
  private final Map<String, Long> suspects = new LinkedHashMap<>();

  /** When each peer was declared dead, for as long as that can matter. */
  private final Map<String, Long> dead = new LinkedHashMap<>();

  /** The suspects that are known to be gone. */
  private final Set<String> gone = new HashSet<>(); // looked up and counted only

  /** When each peer was last heard from; only kept while a peer is lost. */
  private final Map<String, Long> heard = new HashMap<>();

  private final List<Death> unjudged = new ArrayList<>();
  private final long silenceMaxNanos;

  /** While a peer is lost: since when the member has heard no peer. */
  private long silentSinceNanos;

  private @Nullable Long isolatedSinceNanos;

  IsolationDetector(Duration probeInterval) {
    silenceMaxNanos = SILENT_PROBES * probeInterval.toNanos();
  }

  /** When the suspicion began that led to the isolation; null if the member is not isolated. */
  @Nullable Long isolatedSinceNanos() {
    return isolatedSinceNanos;
  }

  /** Whether {@link #onHeard} matters at the moment. */
  boolean isListening() {
    return lost() > 0 || isolatedSinceNanos != null;
  }

  void onHeard(long nowNanos, String peer) {
    if (isListening() && !suspects.containsKey(peer) && !dead.containsKey(peer)) {
      heard.put(peer, nowNanos);
      silentSinceNanos = nowNanos;
    }
  }

  /** A peer has joined, returned or refuted a suspicion. */
  void onAlive(long nowNanos, String peer) {
    forget(peer);
    onHeard(nowNanos, peer);
  }

  void onSuspect(long nowNanos, String peer) {
    if (!isListening()) {
      silentSinceNanos = nowNanos;
    }
    heard.remove(peer);
    suspects.putIfAbsent(peer, nowNanos);
  }

  void onDead(long nowNanos, String peer) {
    if (gone.contains(peer)) {
      forget(peer);
      return;
    }
    Long suspectedNanos = suspects.get(peer);
    if (suspectedNanos != null) { // otherwise a peer has reported it, so there is contact
      unjudged.add(new Death(peer, suspectedNanos));
    }
    forget(peer);
    dead.put(peer, nowNanos);
  }

  /** This member has not lost the peer: it has left or was reaped, or others found it dead. */
  void forget(String peer) {
    suspects.remove(peer);
    dead.remove(peer);
    gone.remove(peer);
    heard.remove(peer);
  }

  /** The suspect and dead peers that may still run behind a cut. */
  List<String> lostPeers() {
    return Stream.concat(dead.keySet().stream(), suspects.keySet().stream())
        .filter(this::isLost)
        .toList();
  }

  boolean isLost(String peer) {
    return dead.containsKey(peer) || (suspects.containsKey(peer) && !gone.contains(peer));
  }

  /** A lost peer is not behind a cut: its host has said so, or an operator. */
  void onGone(String peer) {
    if (suspects.containsKey(peer)) {
      gone.add(peer);
    } else {
      dead.remove(peer);
    }
  }

  /**
   * Renews the verdict at the end of an input.
   *
   * @param peersUp how many peers are alive or suspect
   */
  void judge(long nowNanos, int peersUp) {
    for (Death death : unjudged) {
      if (isolatedSinceNanos == null && dead.containsKey(death.peer)) {
        judgeSince(death.suspectedNanos, peersUp);
      }
    }
    unjudged.clear();
    boolean hasSuspect = suspects.size() > gone.size();
    if (isolatedSinceNanos == null
        && hasSuspect
        && nowNanos - silentSinceNanos >= silenceMaxNanos) {
      judgeSince(silentSinceNanos + 1, peersUp); // without the peer that was heard last
    }
    if (isolatedSinceNanos != null && hasEnded(nowNanos - isolatedSinceNanos, peersUp)) {
      isolatedSinceNanos = null;
      dead.clear();
    }
    if (isolatedSinceNanos == null && suspects.isEmpty()) {
      dead.clear();
      heard.clear();
    }
  }

  private void judgeSince(long sinceNanos, int peersUp) {
    dead.values().removeIf(at -> at - sinceNanos < 0);
    long heardSince = heard.values().stream().filter(at -> at - sinceNanos >= 0).count();
    if (isOutnumbered(heardSince, peersUp)) {
      isolatedSinceNanos = sinceNanos;
      heard.values().removeIf(at -> at - sinceNanos < 0);
    }
  }

  private boolean hasEnded(long elapsedNanos, int peersUp) {
    return !isOutnumbered(heard.size(), peersUp)
        || (elapsedNanos >= HOLD.toNanos() && !heard.isEmpty());
  }

  /** In a cluster of two, a cut looks like a crash, and a crash must remove the instances. */
  private boolean isOutnumbered(long peersHeard, int peersUp) {
    int peers = dead.size() + peersUp - gone.size();
    int needed = Math.max(lost(), Math.min(WITNESSES, (peers + 1) / 2));
    return peers > 1 && lost() > 0 && peersHeard < needed;
  }

  private int lost() {
    return suspects.size() - gone.size() + dead.size();
  }
}
