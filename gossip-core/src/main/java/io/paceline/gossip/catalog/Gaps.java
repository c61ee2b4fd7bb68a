package io.paceline.gossip.catalog;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Logs in which a broadcast revealed that an earlier one was missed. Whoever told us is asked for
 * the difference, unless it arrives by itself shortly: broadcasts overtake each other. Under a
 * steady stream of changes this repairs sooner than the digest does.
 */
final class Gaps {
  private final Replicas replicas;
  private final Peers peers;
  private final AntiEntropy antiEntropy;

  /** Owner to sender. */
  private final Map<String, String> suspected = new LinkedHashMap<>();

  Gaps(Replicas replicas, Peers peers, AntiEntropy antiEntropy) {
    this.replicas = replicas;
    this.peers = peers;
    this.antiEntropy = antiEntropy;
  }

  /** A block of this owner was new; tells whether it left a gap. */
  boolean onNews(String owner, CatalogPeer sender) {
    OwnerLog log = replicas.log(owner);
    boolean gap = log != null && log.hasGap();
    if (gap) {
      suspected.put(owner, sender.name());
    }
    return gap;
  }

  /** Asks for what is still missing. */
  void repair() {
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
