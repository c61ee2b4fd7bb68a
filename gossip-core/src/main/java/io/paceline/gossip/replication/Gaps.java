package io.paceline.gossip.replication;

import io.paceline.gossip.swim.DeadlineQueue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs in which a broadcast revealed that an earlier one was missed. The sender is asked for the
 * difference, unless it arrives by itself shortly: broadcasts overtake each other. Under a steady
 * stream of changes this repairs sooner than the digest does.
 */
final class Gaps {
  /** How late a missed broadcast may be before it is requested. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final DeadlineQueue timers;
  private final Replicas replicas;
  private final Peers peers;
  private final AntiEntropy antiEntropy;

  /** Owner to sender. */
  private final Map<String, String> suspected = new LinkedHashMap<>();

  Gaps(DeadlineQueue timers, Replicas replicas, Peers peers, AntiEntropy antiEntropy) {
    this.timers = timers;
    this.replicas = replicas;
    this.peers = peers;
    this.antiEntropy = antiEntropy;
  }

  void onNewBlock(long nowNanos, String owner, CatalogPeer sender) {
    OwnerLog log = replicas.log(owner);
    if (log != null && log.hasGap()) {
      if (suspected.isEmpty()) {
        timers.at(nowNanos + GRACE_NANOS, now -> repair());
      }
      suspected.put(owner, sender.name());
    }
  }

  /** Asks for what is still missing. */
  private void repair() {
    for (Map.Entry<String, String> entry : suspected.entrySet()) {
      OwnerLog log = replicas.log(entry.getKey());
      CatalogPeer sender = peers.capable(entry.getValue());
      if (log != null && log.hasGap() && sender != null) {
        antiEntropy.request(sender, log);
      }
    }
    suspected.clear();
  }
}
