package io.paceline.gossip.internal.replication;

import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.gossip.internal.replication.CatalogMessage.Ack;
import io.paceline.gossip.internal.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Waits for peers to acknowledge the local log (rule S3). {@link AckResponder} implements the
 * peer's side.
 *
 * <p>Acks are requested in passes. Each pass sends a request to every catalog-capable peer that has
 * not acknowledged the newest awaited version, so concurrent waits share the same datagrams. Acks
 * are checked against the current member list on every tick. The collector therefore also waits for
 * newly joined members, and stops waiting for members that become suspect, die or leave.
 */
final class AckCollector {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Limits the number of requests per tick, so that their acks fit in a default receive buffer. A
   * pass over 5,000 peers takes 200 ms.
   */
  private static final int REQUESTS_PER_TICK = 128;

  /** How long to wait for outstanding acks after a pass before retrying the requests. */
  private static final long PASS_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Wait(long version, long deadlineNanos, Consumer<Acknowledgements> done) {}

  private final String localName;
  private final CatalogOutbox outbox;
  private final DeadlineQueue timers;
  private final PeerTable peers;
  private final LocalLog local;
  private final CatalogTransmitter transmitter;

  /**
   * The pending waits, in ascending order of both version and deadline. A tick is scheduled
   * whenever this queue is non-empty.
   */
  private final Deque<Wait> waits = new ArrayDeque<>();

  private final Map<String, Long> ackedVersions = new HashMap<>();
  private final Map<String, Long> askedNanos = new HashMap<>();
  private final Deque<CatalogPeer> pass = new ArrayDeque<>();
  private long nextPassNanos;

  AckCollector(
      String localName,
      CatalogOutbox outbox,
      DeadlineQueue timers,
      PeerTable peers,
      LocalLog local,
      CatalogTransmitter transmitter) {
    this.localName = localName;
    this.outbox = outbox;
    this.timers = timers;
    this.peers = peers;
    this.local = local;
    this.transmitter = transmitter;
  }

  /**
   * Calls {@code done} exactly once, when the peers have acknowledged the current log or the wait
   * times out.
   */
  void await(long nowNanos, Consumer<Acknowledgements> done) {
    if (local.isBlank()) {
      done.accept(Acknowledgements.NONE);
      return;
    }
    if (waits.isEmpty()) {
      nextPassNanos = nowNanos;
      timers.at(nowNanos, this::tick);
    }
    long deadline = nowNanos + Acknowledgements.TIMEOUT.toNanos();
    waits.addLast(new Wait(local.log().upTo(), deadline, done));
  }

  void onAck(CatalogPeer sender, Ack ack) {
    for (LogState copy : ack.logs()) {
      if (!waits.isEmpty()
          && copy.owner().equals(localName)
          && copy.logId().equals(local.log().logId())) {
        ackedVersions.merge(sender.name(), copy.upTo(), Math::max);
      }
    }
  }

  private void tick(long nowNanos) {
    while (!waits.isEmpty() && isOver(nowNanos, waits.getFirst())) {
      Wait over = waits.removeFirst();
      over.done.accept(outcome(over));
    }
    if (waits.isEmpty()) {
      ackedVersions.clear();
      askedNanos.clear();
      pass.clear();
      return;
    }
    if (local.isPublished()) {
      ask(nowNanos, waits.getLast());
    }
    timers.at(nowNanos + TICK_NANOS, this::tick);
  }

  private void ask(long nowNanos, Wait newest) {
    if (pass.isEmpty() && nowNanos - nextPassNanos >= 0) {
      peers.allCapable().stream()
          .filter(peer -> !hasAcked(peer, newest) && !isInFlight(nowNanos, peer))
          .forEach(pass::add);
    }
    for (int i = 0; i < REQUESTS_PER_TICK && !pass.isEmpty(); i++) {
      LogState localState = LogState.of(local.log());
      CatalogPeer peer = pass.removeFirst();
      askedNanos.put(peer.name(), nowNanos);
      transmitter.send(peer, new AckRequest(localName, List.of(localState)));
      nextPassNanos = nowNanos + PASS_PAUSE_NANOS;
    }
  }

  /** Returns whether the last request was sent too recently for its ack to have arrived. */
  private boolean isInFlight(long nowNanos, CatalogPeer peer) {
    Long asked = askedNanos.get(peer.name());
    return asked != null && nowNanos - asked <= outbox.roundTripNanos(peer);
  }

  private boolean isOver(long nowNanos, Wait wait) {
    return nowNanos - wait.deadlineNanos >= 0
        || peers.allCapable().stream().noneMatch(peer -> isMissing(peer, wait));
  }

  private Acknowledgements outcome(Wait wait) {
    List<CatalogPeer> all = peers.allCapable();
    return Acknowledgements.of(
        (int) all.stream().filter(peer -> hasAcked(peer, wait)).count(),
        all.stream().filter(peer -> isMissing(peer, wait)).map(CatalogPeer::name).toList());
  }

  /**
   * Returns whether to keep waiting for a peer's ack. Acks from suspect peers are requested but not
   * required; otherwise a single crash would delay every shutdown in the cluster. Peers that have
   * announced a restart are exempt too, since they are not marked suspect while they restart.
   */
  private boolean isMissing(CatalogPeer peer, Wait wait) {
    return peer.suspicion() == SuspicionLevel.NONE && !hasAcked(peer, wait) && !peer.restarting();
  }

  private boolean hasAcked(CatalogPeer peer, Wait wait) {
    return ackedVersions.getOrDefault(peer.name(), -1L) >= wait.version;
  }
}
