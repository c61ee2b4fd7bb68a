package io.paceline.gossip.replication;

import io.paceline.gossip.replication.CatalogMessage.Blocks;
import io.paceline.gossip.replication.Replicas.Outcome;
import io.paceline.gossip.swim.Counters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the blocks of logs that peers send, passes new broadcasts on, and requests what a block
 * shows to be missing.
 */
final class BlockReceiver {
  private final String localName;
  private final Counters<CatalogCounter> counters;
  private final Replicas replicas;
  private final LogPublisher publication;
  private final CatalogBroadcasts broadcasts;
  private final AntiEntropy antiEntropy;
  private final Gaps gaps;
  private final EarlyBlocks early = new EarlyBlocks();

  BlockReceiver(
      String localName,
      Counters<CatalogCounter> counters,
      Replicas replicas,
      LogPublisher publication,
      CatalogBroadcasts broadcasts,
      AntiEntropy antiEntropy,
      Gaps gaps) {
    this.localName = localName;
    this.counters = counters;
    this.replicas = replicas;
    this.publication = publication;
    this.broadcasts = broadcasts;
    this.antiEntropy = antiEntropy;
    this.gaps = gaps;
  }

  /** Merges the blocks that arrived before their owner was known as a member. */
  void onOwnerUp(long nowNanos, String owner) {
    onBlocks(nowNanos, null, new Blocks(early.take(owner), true));
  }

  void onBlocks(long nowNanos, @Nullable CatalogPeer sender, Blocks message) {
    List<LogBlock> merged = new ArrayList<>();
    List<String> notifiedPeers = new ArrayList<>();
    for (LogBlock block : message.blocks()) {
      if (block.owner().equals(localName)) {
        publication.onClaim(nowNanos, block.logId(), block.to());
      } else if (merge(nowNanos, sender, block, message.broadcast())) {
        merged.add(block);
        notifiedPeers.add(block.owner());
      }
    }
    if (message.broadcast() && !merged.isEmpty()) {
      if (sender != null) {
        notifiedPeers.add(sender.name());
      }
      broadcasts.spread(nowNanos, merged, notifiedPeers);
    }
  }

  /** Returns whether the block contained something new. */
  private boolean merge(
      long nowNanos, @Nullable CatalogPeer sender, LogBlock block, boolean broadcast) {
    Outcome outcome = replicas.merge(block);
    switch (outcome) {
      case CHANGED -> detectGap(nowNanos, sender, block);
      case KNOWN -> notifyIfStaleEpoch(sender, block);
      case NEEDS_WHOLE -> requestWhole(sender, block);
      case UNKNOWN_OWNER -> onUnknownOwner(block, broadcast);
      case REFUSED -> onRefused(nowNanos, block);
    }
    return outcome == Outcome.CHANGED;
  }

  private void detectGap(long nowNanos, @Nullable CatalogPeer sender, LogBlock block) {
    if (sender != null) {
      gaps.onNewBlock(nowNanos, block.owner(), sender);
    }
  }

  /** Notifies an owner that publishes under an older epoch than the one known here. */
  private void notifyIfStaleEpoch(@Nullable CatalogPeer sender, LogBlock block) {
    OwnerLog log = replicas.log(block.owner());
    if (log != null
        && log.logId().isAfter(block.logId())
        && sender != null
        && sender.name().equals(block.owner())) {
      antiEntropy.remind(sender);
    }
  }

  private void requestWhole(@Nullable CatalogPeer sender, LogBlock block) {
    if (sender != null) {
      antiEntropy.requestWhole(sender, block.owner());
    }
  }

  private void onUnknownOwner(LogBlock block, boolean broadcast) {
    counters.increment(CatalogCounter.UNKNOWN_OWNER);
    if (broadcast) {
      early.add(block);
    }
  }

  private void onRefused(long nowNanos, LogBlock block) {
    counters.increment(CatalogCounter.REFUSED);
    antiEntropy.onRefused(nowNanos, block.owner());
  }
}
