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
 * Decides whether the local member is cut off from its cluster, or its peers are really dead (rule
 * F4). Both look like a series of failures, but a member that is cut off must not report its peers'
 * services as absent. This class only observes, and sends nothing.
 *
 * <p>When a peer is declared dead, the detector examines the period since that peer became suspect.
 * The member is isolated if, in that period, it has heard from fewer peers than it has lost, or
 * from fewer than half of its peers. Suspect peers count as lost, so the verdict comes with the
 * first death. In a large cluster a member hears from only a few peers within seconds, so hearing
 * from {@link #WITNESSES} peers counts as half.
 *
 * <p>A suspicion that no peer confirms takes half a minute to expire. A member that hears no peer
 * at all does not wait that long, and decides after {@link #SILENT_PROBES} probe intervals.
 *
 * <p>A peer whose host refuses connections has crashed, so it counts neither as lost nor as a peer.
 * {@link LostPeerChecks} detects that.
 */
final class IsolationDetector {
  /** After this time, members that still reach each other accept that the lost ones are dead. */
  static final Duration HOLD = Duration.ofMinutes(5);

  /**
   * How many peers prove contact with a large cluster. During one suspicion, probes and broadcasts
   * bring packets from about twice as many.
   */
  private static final int WITNESSES = 6;

  /**
   * How many silent probe intervals prove isolation. A member that is in contact is pinged several
   * times in that period.
   */
  private static final int SILENT_PROBES = 8;

  private record Death(String peer, long suspectedNanos) {}

  /** The time at which each peer became suspect, oldest first. */
  private final Map<String, Long> suspects = new LinkedHashMap<>();

  /** When each peer was declared dead, for as long as that can matter. */
  private final Map<String, Long> dead = new LinkedHashMap<>();

  /** The suspects that are known to be gone. */
  private final Set<String> gone = new HashSet<>(); // looked up and counted only

  /** When each peer was last heard from; only kept while a peer is lost. */
  private final Map<String, Long> heard = new HashMap<>();

  private final List<Death> unjudged = new ArrayList<>();
  private final long silenceMaxNanos;

  /** The time since which no peer has been heard. It is kept only while a peer is lost. */
  private long silentSinceNanos;

  private long lastResponseNanos;
  private @Nullable Long isolatedSinceNanos;

  IsolationDetector(Duration probeInterval) {
    silenceMaxNanos = SILENT_PROBES * probeInterval.toNanos();
  }

  /**
   * Returns the start of the suspicion that led to the isolation, or null if the member is not
   * isolated.
   */
  @Nullable Long isolatedSinceNanos() {
    return isolatedSinceNanos;
  }

  /** Returns whether {@link #onHeard} matters at the moment. */
  boolean isListening() {
    return lost() > 0 || isolatedSinceNanos != null;
  }

  /** Records an ack or a nack, which shows that this member's own packets get through. */
  void onResponse(long nowNanos) {
    lastResponseNanos = nowNanos;
  }

  /** Records a packet. It is no proof of contact for a member that can only receive. */
  void onHeard(long nowNanos, String peer) {
    if (canSend(nowNanos)
        && isListening()
        && !suspects.containsKey(peer)
        && !dead.containsKey(peer)) {
      heard.put(peer, nowNanos);
      silentSinceNanos = nowNanos;
    }
  }

  /** Records that a peer has joined, returned or refuted a suspicion. */
  void onAlive(long nowNanos, String peer) {
    forget(peer);
    onResponse(nowNanos);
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

  /**
   * Stops counting a peer as lost, because it has left or was reaped, or other members declared it
   * dead.
   */
  void forget(String peer) {
    suspects.remove(peer);
    dead.remove(peer);
    gone.remove(peer);
    heard.remove(peer);
  }

  /** Returns the suspect and dead peers that may still be running behind a partition. */
  List<String> lostPeers() {
    return Stream.concat(dead.keySet().stream(), suspects.keySet().stream())
        .filter(this::isLost)
        .toList();
  }

  boolean isLost(String peer) {
    return dead.containsKey(peer) || (suspects.containsKey(peer) && !gone.contains(peer));
  }

  /**
   * Records that a lost peer is really gone: its host refuses connections, or an operator says so.
   */
  void onGone(String peer) {
    if (suspects.containsKey(peer)) {
      gone.add(peer);
    } else {
      dead.remove(peer);
    }
  }

  /**
   * Updates the verdict at the end of an input.
   *
   * @param peersUp how many peers are alive or suspect
   */
  void judge(long nowNanos, int peersUp) {
    for (Death death : unjudged) {
      if (isolatedSinceNanos == null && dead.containsKey(death.peer)) {
        judgeSince(nowNanos, death.suspectedNanos, peersUp);
      }
    }
    unjudged.clear();
    boolean hasSuspect = suspects.size() > gone.size();
    if (isolatedSinceNanos == null
        && hasSuspect
        && nowNanos - silentSinceNanos >= silenceMaxNanos) {
      judgeSince(nowNanos, silentSinceNanos + 1, peersUp); // without the peer that was heard last
    }
    if (isolatedSinceNanos != null && hasEnded(nowNanos - isolatedSinceNanos, peersUp)) {
      isolatedSinceNanos = null;
      dead.clear();
    }
    if (isolatedSinceNanos == null && suspects.isEmpty()) {
      forgetDeathsBefore(nowNanos);
      heard.clear();
    }
  }

  private boolean canSend(long nowNanos) {
    return nowNanos - lastResponseNanos < silenceMaxNanos;
  }

  private void judgeSince(long nowNanos, long sinceNanos, int peersUp) {
    if (!canSend(nowNanos)) {
      heard.clear(); // these packets may have arrived when the member could already only receive
    }
    forgetDeathsBefore(sinceNanos);
    long heardSince = heard.values().stream().filter(at -> at - sinceNanos >= 0).count();
    if (isOutnumbered(heardSince, peersUp)) {
      isolatedSinceNanos = sinceNanos;
      heard.values().removeIf(at -> at - sinceNanos < 0);
    }
  }

  /**
   * Forgets the earlier deaths that a response has followed. Without one, the member may have been
   * unable to send all along. It would then lose its peers one by one, and take the last one for
   * its only peer.
   */
  private void forgetDeathsBefore(long limitNanos) {
    dead.values().removeIf(at -> at - limitNanos < 0 && at - lastResponseNanos < 0);
  }

  private boolean hasEnded(long elapsedNanos, int peersUp) {
    return !isOutnumbered(heard.size(), peersUp)
        || (elapsedNanos >= HOLD.toNanos() && !heard.isEmpty());
  }

  /**
   * Returns whether too few peers were heard. In a cluster of two this never holds: a partition
   * looks like a crash there, and a crash must remove the instances.
   */
  private boolean isOutnumbered(long peersHeard, int peersUp) {
    int peers = dead.size() + peersUp - gone.size();
    int needed = Math.max(lost(), Math.min(WITNESSES, (peers + 1) / 2));
    return peers > 1 && lost() > 0 && peersHeard < needed;
  }

  private int lost() {
    return suspects.size() - gone.size() + dead.size();
  }
}
