package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/**
 * Broadcasts catalog changes. The first time a member receives a change, it immediately forwards it
 * to a few random peers [1]. With a fan-out of 3, this first round reaches 94% of a 60-member
 * cluster in four hops. While the rate limit allows, changes are also retransmitted periodically
 * and piggybacked on other packets, so a quiet cluster does not depend on digests. Under load, only
 * the first round is sent, and digests repair any gaps.
 *
 * <p>A broadcast is stored as a version range rather than as bytes. Retransmissions read from the
 * current log, so superseded records are never resent.
 *
 * <p>[1] The "infect and die" model in P. Eugster et al., "Epidemic information dissemination in
 * distributed systems", IEEE Computer 37(5), 2004.
 */
final class CatalogBroadcasts {
  private static final int FAN_OUT = 3;

  /** The number of retransmission rounds for a change, each with the same fan-out. */
  private static final int RETRANSMITS = 2;

  private static final Duration RETRANSMIT_INTERVAL = Duration.ofMillis(100);

  /** The broadcast rate above which retransmission pauses. The first round is always sent. */
  private static final int BYTES_PER_SECOND = 64 << 10;

  /** A range of log versions that peers may not have received yet. */
  private static final class Broadcast {
    final String owner;
    final LogId logId;
    final long from;
    final long to;
    final boolean whole;
    final long queuedNanos;
    int copies;

    Broadcast(LogBlock block, long queuedNanos) {
      this.queuedNanos = queuedNanos;
      this.owner = block.owner();
      this.logId = block.logId();
      this.from = block.from();
      this.to = block.to();
      this.whole = block.whole();
    }
  }

  /** The overhead of a message body. */
  private static final long HEAD_BYTES = 32;

  private final DeadlineQueue timers;
  private final Replicas replicas;
  private final PeerTable peers;
  private final CatalogTransmitter transmitter;
  private final TokenBucket budget;

  /** The broadcasts that await retransmission, oldest first. */
  private final List<Broadcast> waiting = new ArrayList<>();

  private boolean isTicking;

  CatalogBroadcasts(
      DeadlineQueue timers, Replicas replicas, PeerTable peers, CatalogTransmitter transmitter) {
    this.timers = timers;
    this.replicas = replicas;
    this.peers = peers;
    this.transmitter = transmitter;
    this.budget = new TokenBucket(BYTES_PER_SECOND);
  }

  /**
   * Sends new blocks to random peers and queues them for retransmission.
   *
   * @param newBlocks the version ranges to send; the records are read from the current log
   * @param except members to skip because they already have the blocks (the owner and the sender)
   */
  void broadcast(long nowNanos, List<LogBlock> newBlocks, List<String> except) {
    List<LogBlock> blocks = new ArrayList<>();
    for (LogBlock merged : newBlocks) {
      Broadcast broadcast = new Broadcast(merged, nowNanos);
      LogBlock block = current(broadcast);
      if (block != null) {
        blocks.add(block);
        remember(broadcast);
      }
    }
    if (!blocks.isEmpty()) {
      long bytes = transmitter.send(peers.random(FAN_OUT, except), blocks, true);
      budget.charge(nowNanos, bytes);
    }
    scheduleTick(nowNanos);
  }

  private void scheduleTick(long nowNanos) {
    if (!isTicking && !waiting.isEmpty()) {
      isTicking = true;
      timers.at(nowNanos + RETRANSMIT_INTERVAL.toNanos(), this::onTick);
    }
  }

  private void onTick(long nowNanos) {
    isTicking = false;
    // Drop broadcasts older than the digest interval; anti-entropy has delivered them by now.
    long maxAgeNanos = DigestSchedule.INTERVAL.toNanos();
    waiting.removeIf(broadcast -> nowNanos - broadcast.queuedNanos > maxAgeNanos);
    retransmit(nowNanos);
    scheduleTick(nowNanos);
  }

  private void remember(Broadcast broadcast) {
    waiting.add(broadcast);
    if (waiting.size() > CatalogLimits.BROADCASTS) {
      waiting.removeFirst();
    }
  }

  /**
   * Packs the newest broadcasts into a few datagrams and resends each datagram to a few random
   * members.
   */
  private void retransmit(long nowNanos) {
    for (int i = 0; i < CatalogLimits.PACKETS_PER_ROUND && budget.hasCredit(nowNanos); i++) {
      List<LogBlock> blocks = take(CatalogLimits.PACKET_BYTES, FAN_OUT);
      if (blocks.isEmpty()) {
        return;
      }
      List<CatalogPeer> to = peers.random(FAN_OUT, List.of());
      budget.charge(nowNanos, transmitter.send(to, blocks, true));
    }
  }

  /** Returns whether the retransmit queue is empty. */
  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Returns a body to piggyback on a packet to a catalog-capable member; empty if there is nothing
   * to send.
   */
  Bytes piggyback(long nowNanos, int maxBytes) {
    if (waiting.isEmpty() || !budget.hasCredit(nowNanos)) {
      return Bytes.EMPTY;
    }
    int bytes = Math.min(maxBytes, CatalogLimits.PIGGYBACK_BYTES);
    List<Bytes> bodies = BlockPacker.pack(take(bytes, 1), true, bytes);
    if (bodies.size() != 1 || bodies.getFirst().size() > maxBytes) {
      return Bytes.EMPTY;
    }
    budget.charge(nowNanos, bodies.getFirst().size());
    return bodies.getFirst();
  }

  /**
   * Returns as many of the newest broadcasts as fit in {@code maxBytes}. Broadcasts that reach the
   * retransmit limit are removed from the queue.
   */
  private List<LogBlock> take(int maxBytes, int copies) {
    List<LogBlock> blocks = new ArrayList<>();
    long left = maxBytes - HEAD_BYTES;
    ListIterator<Broadcast> newestFirst = waiting.listIterator(waiting.size());
    while (newestFirst.hasPrevious()) {
      Broadcast broadcast = newestFirst.previous();
      LogBlock block = current(broadcast);
      long bytes = block == null ? 0 : BlockPacker.bytes(block);
      if (block == null || bytes > CatalogLimits.PACKET_BYTES - HEAD_BYTES) {
        newestFirst.remove(); // outdated, or too large for a datagram
      } else if (bytes > left) {
        return blocks;
      } else {
        blocks.add(block);
        left -= bytes;
        broadcast.copies += copies;
        if (broadcast.copies >= RETRANSMITS * FAN_OUT) {
          newestFirst.remove();
        }
      }
    }
    return blocks;
  }

  private @Nullable LogBlock current(Broadcast broadcast) {
    LogReplica log = replicas.log(broadcast.owner);
    if (log == null || !log.logId().equals(broadcast.logId)) {
      return null;
    }
    if (broadcast.whole) {
      return log.isBehindFloor() ? null : log.wholeBlock();
    }
    return log.block(broadcast.from, broadcast.to);
  }
}
