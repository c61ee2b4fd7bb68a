package io.paceline.gossip.replication;

import io.paceline.catalog.Suspicion;
import io.paceline.common.ratelimit.Backoff;
import io.paceline.gossip.replication.CatalogMessage.Completeness;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import io.paceline.gossip.replication.CatalogMessage.Summary;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when this node has all logs of its cluster, after a join, a partition or a pause.
 *
 * <p>It asks a random peer for the state of its logs, and waits until the local copies have reached
 * that state; {@link AntiEntropy} transfers them. Equal digests would not do, because in a busy
 * cluster two members are rarely equal. One peer with a complete catalog is enough. If the peers
 * are catching up too, as when they start together, all of them count, or {@link #PARTIAL_PEERS} in
 * a larger cluster.
 */
final class CatchUp {
  private static final int PARTIAL_PEERS = 8;

  /** A peer drops requests until it knows this member, so the first retries come soon. */
  private static final Duration FIRST_RETRY = Duration.ofMillis(50);

  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * How long to wait for an owner that only the peer considers alive. After a partition it may take
   * a push/pull to return; one that the join policy rejects never does.
   */
  private static final long OWNER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(40);

  /**
   * How long to wait for a peer to state that its catalog is complete. That is enough for one that
   * has just started, or is about to find its cluster.
   */
  private static final long DOUBT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** How long to wait for suspect peers. An unconfirmed suspicion can last much longer. */
  private static final long SUSPECT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** A peer's response, with the logs in which it is still ahead, by owner. */
  private record Target(String peer, Completeness completeness, Map<String, LogState> missing) {}

  private final String localName;
  private final DeadlineQueue timers;
  private final PeerTable peers;
  private final AntiEntropy antiEntropy;
  private final Backoff backoff = Backoff.withoutJitter(FIRST_RETRY, RETRY);

  /** Peers with a partial catalog, all of which has arrived. */
  private final List<String> matched = new ArrayList<>();

  private boolean running;
  private boolean paging;
  private boolean unanswered;
  private boolean knowsMembers = true;
  private boolean membersSpreading;
  private @Nullable Target target;
  private @Nullable Long firstResponseNanos;

  /** When this node first had all logs of a peer that does not vouch for its catalog. */
  private @Nullable Long caughtUpSinceNanos;

  /** Since when all peers that have yet to respond are suspect, and no page has arrived. */
  private @Nullable Long onlySuspectsSinceNanos;

  private @Nullable Timer retry;

  CatchUp(String localName, DeadlineQueue timers, PeerTable peers, AntiEntropy antiEntropy) {
    this.localName = localName;
    this.timers = timers;
    this.peers = peers;
    this.antiEntropy = antiEntropy;
  }

  boolean isRunning() {
    return running;
  }

  /**
   * Returns whether the catalog arrives page by page, so that extra digests would only fetch
   * duplicates.
   */
  boolean isPaging() {
    return paging;
  }

  /** Returns whether one of the next pages will bring this owner's log. */
  boolean isPaging(String owner) {
    return paging && target != null && target.missing.containsKey(owner);
  }

  boolean isWaitingForPeersInDoubt(long nowNanos) {
    return target == null
        && caughtUpSinceNanos != null
        && nowNanos - caughtUpSinceNanos >= DOUBT_WAIT_NANOS;
  }

  /**
   * Returns what this node tells a peer that catches up.
   *
   * @param awaitsOwners see {@link ReturnedOwners#isWaitingForOwners}
   */
  Completeness completeness(boolean awaitsOwners) {
    if (!knowsMembers || (running && membersSpreading)) {
      return Completeness.UNSTATED;
    }
    return running || awaitsOwners ? Completeness.PARTIAL : Completeness.COMPLETE;
  }

  /**
   * Briefly stops telling peers how complete the catalog is, while this node catches up. A peer
   * that has joined through this node would otherwise mistake the partial catalog for that of the
   * whole cluster, until it learns of the other members.
   */
  void onClusterFoundLate(long nowNanos) {
    membersSpreading = true;
    timers.at(nowNanos + RETRY.toNanos(), now -> membersSpreading = false);
  }

  /** Starts, or starts again: earlier responses no longer count. */
  void begin(long nowNanos) {
    end();
    running = true;
    onPeerAvailable(nowNanos);
  }

  void onPeerAvailable(long nowNanos) {
    if (running && retry == null) {
      backoff.reset();
      askAt(nowNanos + backoff.nextNanos());
    }
  }

  /** See {@link CatalogProtocol#knowsMembers}. */
  void knowsMembers(boolean value) {
    knowsMembers = value;
    if (running && knowsMembers) {
      matched.removeIf(peer -> peers.capable(peer) == null);
      if (matched.size() >= Math.min(PARTIAL_PEERS, peers.capableCount())) {
        end();
      }
    }
  }

  /**
   * Handles a peer's summary.
   *
   * @param requested whether logs were requested because of it
   */
  void onSummary(long nowNanos, Summary summary, boolean requested) {
    if (!running) {
      return;
    }
    if (summary.completeness() == Completeness.UNSTATED) {
      if (!requested && caughtUpSinceNanos == null) {
        caughtUpSinceNanos = nowNanos;
      }
      return;
    }
    unanswered = false;
    if (summary.completeness() == Completeness.PARTIAL
        && matched.contains(summary.sender())
        && isFetchingFromUnmatchedPeer()) {
      return; // this response cannot end the catch-up, but the one that it would replace can
    }
    if (firstResponseNanos == null) {
      firstResponseNanos = nowNanos;
    }
    if (requested) {
      askAt(nowNanos + RETRY.toNanos()); // an earlier request would transfer them twice
    }
    Map<String, LogState> logs = new LinkedHashMap<>();
    summary.logs().forEach(theirs -> logs.putIfAbsent(theirs.owner(), theirs));
    target = new Target(summary.sender(), summary.completeness(), logs);
    onProgress(nowNanos);
  }

  /**
   * Handles a response that was too large for datagrams, and so may be one page of many. The next
   * page is requested only if this one supplied missing logs, because duplicate pages would
   * otherwise multiply.
   */
  void onPage(long nowNanos) {
    Target pending = target;
    if (pending == null) {
      return;
    }
    int before = pending.missing.size();
    onProgress(nowNanos);
    if (pending.missing.size() == before) {
      return;
    }
    onlySuspectsSinceNanos = null;
    CatalogPeer peer = peers.capable(pending.peer);
    List<LogState> rest =
        pending.missing.values().stream()
            .filter(theirs -> antiEntropy.wants(nowNanos, theirs))
            .toList();
    paging = false;
    if (peer != null && !rest.isEmpty()) {
      paging = true;
      antiEntropy.request(nowNanos, peer, rest);
      askAt(nowNanos + RETRY.toNanos());
    }
  }

  /**
   * Checks whether the awaited logs have arrived, and if so, ends the catch-up or asks another
   * peer.
   */
  void onProgress(long nowNanos) {
    Target pending = target;
    if (pending == null) {
      return;
    }
    pending.missing.values().removeIf(theirs -> !isAwaited(nowNanos, theirs));
    if (!pending.missing.isEmpty()) {
      return;
    }
    target = null;
    if (pending.completeness == Completeness.COMPLETE) {
      end();
    } else if (!matched.contains(pending.peer) && matched.size() < PARTIAL_PEERS) {
      matched.add(pending.peer);
      askAt(nowNanos);
    }
  }

  private boolean isFetchingFromUnmatchedPeer() {
    return target != null && !matched.contains(target.peer) && peers.capable(target.peer) != null;
  }

  private boolean isAwaited(long nowNanos, LogState theirs) {
    if (peers.capable(theirs.owner()) != null) {
      return antiEntropy.wants(nowNanos, theirs);
    }
    return !theirs.owner().equals(localName)
        && firstResponseNanos != null
        && nowNanos - firstResponseNanos < OWNER_WAIT_NANOS;
  }

  private void ask(long nowNanos) {
    retry = null;
    paging = false; // a page that is this late may be lost
    if (!isWaitingOnlyForSuspects()) {
      onlySuspectsSinceNanos = null;
    } else if (onlySuspectsSinceNanos == null) {
      onlySuspectsSinceNanos = nowNanos;
    } else if (nowNanos - onlySuspectsSinceNanos >= SUSPECT_WAIT_NANOS) {
      end(); // as it would if they were declared dead
      return;
    }
    if (unanswered && !matched.isEmpty()) {
      askMatchedPeerAgain();
    }
    unanswered = true;
    CatalogPeer peer =
        peers.random(1, matched).stream().findFirst().or(peers::randomOne).orElse(null);
    if (peer != null) {
      antiEntropy.compareWith(peer, true);
      askAt(nowNanos + backoff.nextNanos());
    }
  }

  /** The remaining peers may be unreachable, and a partial catalog may be complete by now. */
  private void askMatchedPeerAgain() {
    Collections.rotate(matched, 1);
    CatalogPeer peer = peers.capable(matched.get(0));
    if (peer != null) {
      antiEntropy.compareWith(peer, true);
    }
  }

  private boolean isWaitingOnlyForSuspects() {
    return knowsMembers
        && peers.allCapable().stream()
            .allMatch(peer -> peer.suspicion() != Suspicion.NONE || matched.contains(peer.name()));
  }

  private void askAt(long atNanos) {
    cancelRetry();
    retry = timers.at(atNanos, this::ask);
  }

  private void cancelRetry() {
    if (retry != null) {
      retry.cancel();
      retry = null;
    }
  }

  private void end() {
    running = false;
    paging = false;
    matched.clear();
    target = null;
    firstResponseNanos = null;
    caughtUpSinceNanos = null;
    onlySuspectsSinceNanos = null;
    cancelRetry();
  }
}
