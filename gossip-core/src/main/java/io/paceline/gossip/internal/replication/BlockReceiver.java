package io.paceline.gossip.internal.replication;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.Replicas.Outcome;
import io.paceline.gossip.internal.swim.Counters;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Merges log blocks received from peers and forwards new broadcasts. If a block reveals a gap in a
 * log, requests the missing changes.
 */
final class BlockReceiver {

  /**
   * How long to wait for an out-of-order broadcast before requesting it. The wait is at least one
   * round trip.
   */
  private static final long GAP_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The grace period for a log that was rejected for exceeding a limit. It is longer because the
   * gap persists and every request fetches the entire log.
   */
  private static final long REFUSED_GAP_GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String localName;
  private final CatalogOutbox outbox;
  private final Counters<CatalogCounter> counters;
  private final Replicas replicas;
  private final RefusedLogs refused;
  private final LogPublisher publication;
  private final CatalogBroadcasts broadcasts;
  private final AntiEntropy antiEntropy;

  private final EarlyBlocks early = new EarlyBlocks();

  private final DeadlineQueue timers;
  private final PeerTable peers;

  /** For each owner whose log has a gap, the peer whose broadcast revealed the gap. */
  private final Map<String, String> senderByGap = new LinkedHashMap<>();

  BlockReceiver(
      String localName,
      CatalogOutbox outbox,
      Counters<CatalogCounter> counters,
      Replicas replicas,
      RefusedLogs refused,
      LogPublisher publication,
      CatalogBroadcasts broadcasts,
      AntiEntropy antiEntropy,
      PeerTable peers,
      DeadlineQueue timers) {
    this.localName = localName;
    this.outbox = outbox;
    this.counters = counters;
    this.replicas = replicas;
    this.refused = refused;
    this.publication = publication;
    this.broadcasts = broadcasts;
    this.antiEntropy = antiEntropy;
    this.peers = peers;
    this.timers = timers;
  }

  /** Merges blocks that were buffered while their owner was not yet a known member. */
  void onOwnerUp(long nowNanos, String owner) {
    onBlocks(nowNanos, null, new Blocks(early.take(nowNanos, owner), true));
  }

  void onBlocks(long nowNanos, @Nullable CatalogPeer sender, Blocks message) {
    List<LogBlock> merged = new ArrayList<>();
    List<String> notifiedPeers = new ArrayList<>();
    for (LogBlock block : message.blocks()) {
      if (block.owner().equals(localName)) {
        publication.onClaim(nowNanos, LogState.of(block));
      } else if (merge(nowNanos, sender, block, message.broadcast())) {
        merged.add(block);
        notifiedPeers.add(block.owner());
      }
    }
    if (message.broadcast() && !merged.isEmpty()) {
      if (sender != null) {
        notifiedPeers.add(sender.name());
      }
      broadcasts.broadcast(nowNanos, merged, notifiedPeers);
    }
  }

  /** Merges a block and returns whether it changed the replica. */
  private boolean merge(
      long nowNanos, @Nullable CatalogPeer sender, LogBlock block, boolean broadcast) {
    boolean mayHaveRestarted = mayFollowRestart(block);
    Outcome outcome = replicas.merge(block);
    switch (outcome) {
      case CHANGED -> {
        refused.onMerged(requireNonNull(replicas.log(block.owner())));
        detectGap(nowNanos, sender, block);
        if (mayHaveRestarted) {
          outbox.ownerMayHaveRestarted(nowNanos, block.owner());
        }
      }
      case KNOWN -> notifyIfStaleEpoch(sender, block);
      case NEEDS_WHOLE -> requestWhole(sender, block);
      case UNKNOWN_OWNER -> onUnknownOwner(nowNanos, block, broadcast);
      case REFUSED -> onRefused(nowNanos, block);
    }
    return outcome == Outcome.CHANGED;
  }

  /**
   * Returns whether the block's owner may have restarted unnoticed. That is the case if the visible
   * copy of its log was written by a different process, or if there is no copy to compare with.
   */
  private boolean mayFollowRestart(LogBlock block) {
    LogReplica log = replicas.log(block.owner());
    return log == null
        || (log.logId().bootId() != block.logId().bootId() && replicas.isVisible(log));
  }

  /** Notifies the owner if it sent a block with an epoch that this node doesn't accept. */
  private void notifyIfStaleEpoch(@Nullable CatalogPeer sender, LogBlock block) {
    LogReplica log = replicas.log(block.owner());
    if (log != null
        && (log.logId().isAfter(block.logId()) || log.logId().isFarFrom(block.logId()))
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

  private void onUnknownOwner(long nowNanos, LogBlock block, boolean broadcast) {
    counters.increment(CatalogCounter.UNKNOWN_OWNER);
    if (broadcast) {
      early.add(nowNanos, block);
    }
  }

  private void onRefused(long nowNanos, LogBlock block) {
    counters.increment(CatalogCounter.REFUSED);
    LogReplica held = replicas.log(block.owner());
    refused.onRefused(nowNanos, requireNonNull(peers.capable(block.owner())), block, held);
    if (held != null) {
      held.withholdOutdated(block);
    }
  }

  // ---- gaps ----

  /*
   * A broadcast can reveal that an earlier one was missed. The sender is asked for the difference,
   * unless it arrives by itself shortly: broadcasts overtake each other. Under a steady stream of
   * changes this repairs sooner than the digest does.
   */

  private void detectGap(long nowNanos, @Nullable CatalogPeer sender, LogBlock block) {
    LogReplica log = replicas.log(block.owner());
    if (sender != null
        && log != null
        && log.hasGap()
        && senderByGap.put(log.owner(), sender.name()) == null) {
      long graceNanos = refused.contains(log.owner()) ? REFUSED_GAP_GRACE_NANOS : GAP_GRACE_NANOS;
      String owner = log.owner();
      timers.at(
          nowNanos + Math.max(graceNanos, outbox.roundTripNanos(sender)), _ -> repairGap(owner));
    }
  }

  /** Requests the changes that are still missing from an owner's log. */
  private void repairGap(String owner) {
    LogReplica log = replicas.log(owner);
    CatalogPeer sender = peers.capable(requireNonNull(senderByGap.remove(owner)));
    if (log != null && log.hasGap() && sender != null) {
      antiEntropy.request(sender, owner);
    }
  }

  /**
   * Buffers broadcasts from owners that are not yet in the member list. A new member's first
   * registration may arrive before its join broadcast, and would otherwise be delayed until a
   * digest exchange. When the buffer is full, the oldest owner's blocks are evicted.
   */
  private static final class EarlyBlocks {
    /**
     * The maximum age of a buffered block. An owner that takes longer to appear may have been
     * partitioned, and its log may have changed since.
     */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Received(long atNanos, LogBlock block) {}

    private final Map<String, List<Received>> byOwner = new LinkedHashMap<>();
    private int count;
    private long bytes;

    void add(long nowNanos, LogBlock block) {
      if (BlockPacker.bytes(block) > CatalogLimits.EARLY_BYTES) {
        return;
      }
      byOwner
          .computeIfAbsent(block.owner(), _ -> new ArrayList<>())
          .add(new Received(nowNanos, block));
      count++;
      bytes += BlockPacker.bytes(block);
      while (count > CatalogLimits.EARLY_BLOCKS || bytes > CatalogLimits.EARLY_BYTES) {
        take(nowNanos, byOwner.keySet().iterator().next());
      }
    }

    /** Removes and returns an owner's buffered blocks, discarding any that have expired. */
    List<LogBlock> take(long nowNanos, String owner) {
      List<Received> blocks = byOwner.remove(owner);
      if (blocks == null) {
        return List.of();
      }
      count -= blocks.size();
      for (Received received : blocks) {
        bytes -= BlockPacker.bytes(received.block());
      }
      return blocks.stream()
          .filter(received -> nowNanos - received.atNanos() <= MAX_AGE_NANOS)
          .map(Received::block)
          .toList();
    }
  }
}
