package io.paceline.gossip.internal.replication;

import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.swim.Counters;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the local log, choosing its epoch and deciding when to send changes.
 *
 * <p>At startup, a node defers publishing until it has a peer. It asks its first peers for the last
 * epoch they saw for its log, and picks a new epoch when the first response arrives or {@link
 * #EPOCH_HOLD} elapses. If a peer later reports a more recent state, the node raises its epoch.
 *
 * <p>A log that has never been written to and has no known earlier epoch is not sent until its
 * first change. Most members of a large cluster own no services, and this saves every member from
 * storing their empty logs.
 */
final class LogPublisher {
  static final Duration EPOCH_HOLD = Duration.ofSeconds(1);

  /** Local changes within this interval are batched into the same packets. */
  private static final long FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The minimum interval between epoch changes. It keeps two nodes with the same name from
   * outbidding each other in a tight loop.
   */
  private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The maximum number of peers to ask for the previous epoch. */
  private static final int EPOCH_REQUESTS = 4;

  private final CatalogOutbox outbox;
  private final DeadlineQueue timers;
  private final Counters<CatalogCounter> counters;
  private final PeerTable peers;
  private final Replicas replicas;
  private final LocalLog local;
  private final CatalogBroadcasts broadcasts;
  private final AntiEntropy antiEntropy;

  private @Nullable Timer hold;
  private @Nullable Timer flush;
  private @Nullable Timer raise;

  /** Whether the log has been announced to peers. */
  private boolean announced;

  /** The highest local version that has been sent. */
  private long sentUpTo;

  private long lastFlushNanos;
  private long lastRaiseNanos;

  LogPublisher(
      CatalogOutbox outbox,
      DeadlineQueue timers,
      Counters<CatalogCounter> counters,
      PeerTable peers,
      Replicas replicas,
      LocalLog local,
      CatalogBroadcasts broadcasts,
      AntiEntropy antiEntropy) {
    this.outbox = outbox;
    this.timers = timers;
    this.counters = counters;
    this.peers = peers;
    this.replicas = replicas;
    this.local = local;
    this.broadcasts = broadcasts;
    this.antiEntropy = antiEntropy;
  }

  void start(long nowNanos) {
    lastFlushNanos = nowNanos - FLUSH_NANOS;
    lastRaiseNanos = nowNanos - RAISE_NANOS;
  }

  // Epoch selection.

  /**
   * Starts asking peers for the previous epoch, one at a time until one responds. Does nothing if
   * the requests are already in progress or the log has been published.
   */
  void onPeerAvailable(long nowNanos) {
    if (hold != null || local.isPublished()) {
      return;
    }
    hold = timers.at(nowNanos + EPOCH_HOLD.toNanos(), this::publish);
    long step = EPOCH_HOLD.toNanos() / EPOCH_REQUESTS;
    requestEpoch(nowNanos);
    for (int i = 1; i < EPOCH_REQUESTS; i++) {
      timers.at(nowNanos + i * step, this::requestEpoch);
    }
  }

  private void requestEpoch(long nowNanos) {
    if (!local.isPublished()) {
      peers.randomOne().ifPresent(peer -> antiEntropy.compareWith(peer, true));
    }
  }

  /**
   * Publishes the log. Called when a peer responds to the epoch request or the request times out.
   */
  void publish(long nowNanos) {
    if (hold != null) {
      hold.cancel();
    }
    if (!local.isPublished()) {
      beginLog(nowNanos);
    }
  }

  /**
   * Called when a peer reports which version of the local log it holds. Raises the epoch if there
   * is a conflict.
   */
  void onClaim(long nowNanos, LogState claim) {
    boolean conflicting = local.conflictsWith(claim);
    local.witnessEpoch(claim.logId().epoch());
    if (conflicting && raise == null) {
      counters.increment(CatalogCounter.EPOCHS_RAISED);
      long earliest = lastRaiseNanos + RAISE_NANOS;
      if (earliest - nowNanos <= 0) {
        beginLog(nowNanos);
      } else {
        raise = timers.at(earliest, this::beginLog);
      }
    }
  }

  private void beginLog(long nowNanos) {
    raise = null;
    lastRaiseNanos = nowNanos;
    outbox.epochChosen(local.beginLog());
    if (!local.isBlank()) {
      announceLog(nowNanos);
    }
  }

  private void announceLog(long nowNanos) {
    announced = true;
    replicas.publish(local.log());
    sentUpTo = local.log().upTo();
    broadcasts.broadcast(nowNanos, List.of(local.log().wholeBlock()), List.of());
  }

  // Broadcasting local changes.

  /**
   * Broadcasts a local change if the log has been published. The change is sent immediately, unless
   * another change was just sent, in which case it is batched.
   */
  void onLocalChange(long nowNanos) {
    if (!local.isPublished() || flush != null) {
      return;
    }
    if (nowNanos - lastFlushNanos >= FLUSH_NANOS) {
      flush(nowNanos);
    } else {
      flush = timers.at(lastFlushNanos + FLUSH_NANOS, this::flush);
    }
  }

  private void flush(long nowNanos) {
    flush = null;
    lastFlushNanos = nowNanos;
    LogReplica log = local.log();
    if (!announced) {
      announceLog(nowNanos);
    } else if (log.upTo() > sentUpTo) {
      LogBlock changes = log.block(sentUpTo, log.upTo());
      sentUpTo = log.upTo();
      broadcasts.broadcast(nowNanos, List.of(changes), List.of());
    }
  }
}
