package io.paceline.gossip.replication;

import io.paceline.gossip.replication.CatalogMessage.LogState;
import io.paceline.gossip.swim.Counters;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the local log: chooses its epoch and decides when changes are sent.
 *
 * <p>A starting node holds back its log until it has a peer. It asks its first peers which epoch
 * they last saw for its log. It chooses its epoch on the first response, or after {@link
 * #EPOCH_HOLD}. If a peer later reports a more recent state, the node starts a higher epoch.
 *
 * <p>A log that was never written to and has no known earlier epoch is published only with its
 * first change. In a large cluster most members own no service, and every member would have to
 * store their empty logs.
 */
final class LogPublisher {
  static final Duration EPOCH_HOLD = Duration.ofSeconds(1);

  /** Local changes within this interval are batched into the same packets. */
  private static final long FLUSH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The minimum time between two new epochs, so that two nodes with one name do not race. */
  private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The maximum number of members that are asked for the previous epoch. */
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

  // The epoch.

  /**
   * Starts asking peers for the previous epoch, one at a time until one responds. Does nothing if
   * that has already started, or the log is published.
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

  /** Publishes the log, after a peer's response or the timeout. */
  void publish(long nowNanos) {
    if (hold != null) {
      hold.cancel();
    }
    if (!local.isPublished()) {
      beginLog(nowNanos);
    }
  }

  /** Handles a peer's report of the state of its copy of the local log. */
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
    broadcasts.spread(nowNanos, List.of(local.log().wholeBlock()), List.of());
  }

  // Changes.

  /**
   * Broadcasts a change that was made to the published log. The change goes out immediately, unless
   * another one was just sent.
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
    OwnerLog log = local.log();
    if (!announced) {
      announceLog(nowNanos);
    } else if (log.upTo() > sentUpTo) {
      LogBlock changes = log.block(sentUpTo, log.upTo());
      sentUpTo = log.upTo();
      broadcasts.spread(nowNanos, List.of(changes), List.of());
    }
  }
}
