package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.replication.CatalogMessage.Ack;
import io.paceline.gossip.internal.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.Digest;
import io.paceline.gossip.internal.replication.CatalogMessage.Fetch;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Request;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.CatalogMessage.Truncated;
import io.paceline.gossip.internal.swim.Counters;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.wire.WireFormatException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's replicated service catalog. The caller supplies the current time with each input and
 * reports membership changes; output goes to the {@link CatalogOutbox}. Messages are sent only to
 * "capable" members, which advertise this protocol in a tag. Confined to a single thread.
 *
 * <p>Each member is the sole writer of a log that holds its own services, and replicates every
 * other member's log (rule R1). For example, suppose A registers a service. The record is assigned
 * the next version in A's log, say 7. A sends it to three peers, and each of them forwards it to
 * three more. B receives version 7 but is missing version 6, which it requests after a short wait.
 * C misses the broadcast altogether. About two seconds later, C finds that its digest differs from
 * a peer's and requests the missing records (rule R4). If A fails, no record is written; each
 * member simply hides its replica of A's log (rule R5). If A restarts, it starts a new log with a
 * higher epoch, and that log replaces all existing replicas (rule R3).
 *
 * <p>The main components, starting from the core:
 *
 * <ul>
 *   <li>{@link LogReplica} holds one owner's log and implements the merge rules
 *   <li>{@link Replicas} holds all logs, controls their visibility and enforces their limits
 *   <li>{@link RefusedLogs} tracks logs that exceed those limits
 *   <li>{@link LocalLog} holds this node's log; {@link LogPublisher} manages its epoch and
 *       publishes it
 *   <li>{@link CatalogBroadcasts} sends and retransmits changes
 *   <li>{@link BlockReceiver} merges incoming changes
 *   <li>{@link AntiEntropy} repairs missed changes by comparing logs with one member at a time
 *   <li>{@link PageFetches} tracks large transfers in progress
 *   <li>{@link CatchUp} determines when all logs have arrived
 *   <li>{@link ReturnedOwners} checks whether a retained log is still current when its owner comes
 *       back up
 *   <li>{@link AckCollector} and {@link AckResponder} confirm that peers have received local
 *       changes
 *   <li>{@link CatalogView} maintains the catalog that readers see
 * </ul>
 */
public final class CatalogProtocol {
  private final String localName;
  private final CatalogOutbox outbox;

  private final Counters<CatalogCounter> counters = new Counters<>(CatalogCounter.class);
  private final CatalogView view;
  private final RefusedMembers refusedMembers;
  private final PeerTable peers;
  private final Replicas replicas;
  private final RefusedLogs refused;
  private final LocalLog local;
  private final CatalogBroadcasts broadcasts;
  private final PageFetches fetches;
  private final AntiEntropy antiEntropy;
  private final CatchUp catchUp;
  private final ReturnedOwners returned;
  private final BlockReceiver blockReceiver;
  private final LogPublisher publication;
  private final DigestSchedule digests;
  private final AckCollector ackCollector;
  private final AckResponder ackResponder;

  /**
   * Creates the catalog.
   *
   * @param timers the timer queue, owned and driven by the engine
   */
  public CatalogProtocol(
      String localName,
      ReplicationConfig config,
      DeadlineQueue timers,
      RandomGenerator random,
      CatalogOutbox outbox,
      HeapBudget heap) {
    this.localName = localName;
    this.outbox = outbox;
    peers = new PeerTable(random);
    CatalogTransmitter transmitter = new CatalogTransmitter(outbox, counters);

    view = new CatalogView(peers, timers);
    refusedMembers = new RefusedMembers(view, timers);
    replicas = new Replicas(config, peers, view, counters, heap);
    refused = new RefusedLogs(replicas, view, outbox);
    local = new LocalLog(config, localName, heap);
    broadcasts = new CatalogBroadcasts(timers, replicas, peers, transmitter);
    fetches =
        new PageFetches(localName, peers, transmitter, (page, now) -> onMessage(now, null, page));
    antiEntropy = new AntiEntropy(localName, replicas, peers, refused, transmitter, fetches);
    catchUp = new CatchUp(localName, timers, peers, antiEntropy);
    returned = new ReturnedOwners(timers, peers, replicas, view, antiEntropy);

    publication =
        new LogPublisher(outbox, timers, counters, peers, replicas, local, broadcasts, antiEntropy);
    blockReceiver =
        new BlockReceiver(
            localName,
            outbox,
            counters,
            replicas,
            refused,
            publication,
            broadcasts,
            antiEntropy,
            peers,
            timers);
    ackCollector = new AckCollector(localName, outbox, timers, peers, local, transmitter);
    ackResponder =
        new AckResponder(localName, outbox, peers, replicas, refused, antiEntropy, transmitter);
    digests = new DigestSchedule(timers, random, this::sendStandaloneDigest);
    local
        .log()
        .listener(
            (before, after) -> {
              local.charge();
              view.change(localName, before, after);
            });
  }

  // Inputs.

  /**
   * Starts the catalog. Must be called before any other input method.
   *
   * @param epochStored the last epoch passed to {@link CatalogOutbox#epochChosen} before the
   *     restart, or 0 if unknown
   * @param bootId a random number, regenerated at every startup
   */
  public void start(long nowNanos, long epochStored, long bootId) {
    local.start(epochStored, bootId);
    publication.start(nowNanos);
    digests.start(nowNanos);
  }

  /** Called when a member, including the local member, becomes alive or suspect or is updated. */
  public void onMemberUp(long nowNanos, CatalogPeer peer) {
    if (peer.name().equals(localName)) {
      view.publishLocal(peer, local.registrations());
      return;
    }
    CatalogPeer before = peers.up(peer.name());
    if (before != null && before.crashedNanos() != null && peer.crashedNanos() == null) {
      // The member may have restarted after the crash, so stop trusting its old log.
      onMemberDown(nowNanos, peer.name());
    }
    if (peer.isCapable() && peers.capableCount() == 0) {
      digests.start(nowNanos);
    }
    peers.put(peer);
    LogReplica kept = replicas.onUp(peer);
    if (kept != null) {
      returned.onReturned(nowNanos, kept);
    }
    if (!peer.isCapable()) {
      refused.forget(peer.name());
      returned.forget(peer.name());
    } else {
      publication.onPeerAvailable(nowNanos);
      blockReceiver.onOwnerUp(nowNanos, peer.name());
      catchUp.onPeerAvailable(nowNanos);
    }
  }

  /**
   * Called when a member dies or leaves. Its log is retained longer than its member table entry. If
   * a partition later heals, this avoids transferring the log again or exposing an older copy.
   */
  public void onMemberDown(long nowNanos, String name) {
    if (name.equals(localName)) {
      view.hide(name, local.registrations());
      return;
    }
    peers.remove(name);
    replicas.onDown(nowNanos, name);
    refused.forget(name);
    returned.forget(name);
    ackResponder.forget(name);
  }

  /**
   * Like {@link #onMemberDown}, for a member that has failed. Without evidence of a crash, it may
   * still be running, so the services that only it had become unknown for a while (rule F4).
   *
   * @param suspectedNanos when the member became suspect
   * @param isolated whether the local member has other peers, and seems to reach none of them
   */
  public void onMemberFailed(long nowNanos, String name, long suspectedNanos, boolean isolated) {
    CatalogPeer peer = peers.up(name);
    LogReplica log = replicas.log(name);
    onMemberDown(nowNanos, name);
    if (peer == null || peer.crashedNanos() != null) {
      return;
    }
    if (isolated) {
      view.onIsolated(nowNanos);
    }
    if (log != null) {
      view.publishSilent(nowNanos, suspectedNanos, name, log.instances());
    }
  }

  /** Called when a failed member is known to be gone, because it was forced out or replaced. */
  public void onMemberGone(String name) {
    view.endSilent(name);
  }

  /** Records that a member was rejected because of a limit, so its services are missing. */
  public void onMemberRefused(long nowNanos) {
    refusedMembers.onRefused(nowNanos);
  }

  /**
   * Handles a user message body that starts with {@link CatalogFormat#FIRST_BYTE}. Messages that
   * violate the protocol are counted and dropped.
   *
   * @param from the packet's source address, or null if the message arrived on a stream
   * @return the response to send on that stream; empty if there is none
   */
  public Bytes onMessage(long nowNanos, @Nullable PeerAddress from, Bytes body) {
    if (antiEntropy.isOurDigest(body)) {
      // Skip decoding a matching digest, which is the common case in a converged cluster.
      return Bytes.EMPTY;
    }
    try {
      CatalogMessage message = CatalogCodec.decode(body);
      if (message == null) {
        counters.increment(CatalogCounter.UNKNOWN_KIND);
      } else if (message instanceof Fetch fetch
          && from == null
          && peers.capable(fetch.sender()) != null) {
        return antiEntropy.onFetch(nowNanos, fetch);
      } else {
        onMessage(nowNanos, from, message);
      }
    } catch (WireFormatException _) {
      counters.increment(CatalogCounter.MALFORMED);
    }
    return Bytes.EMPTY;
  }

  /**
   * Registers a local service, replacing any existing service with the same ID.
   *
   * @throws IllegalArgumentException if a limit would be exceeded, in which case the catalog is
   *     unchanged
   */
  public void register(long nowNanos, ServiceInstance instance) {
    if (local.register(instance)) {
      publication.onLocalChange(nowNanos);
    }
  }

  /**
   * Reserves capacity for local changes until they are published or released.
   *
   * @throws IllegalArgumentException if the changes would exceed a limit; the message names the
   *     limit
   */
  public void reserve(List<ServiceInstance> registered, List<String> deregistered) {
    try {
      local.reserve(registered, deregistered);
    } catch (IllegalArgumentException e) {
      counters.increment(CatalogCounter.RESERVATIONS_REFUSED);
      throw e;
    }
  }

  /**
   * Publishes the reserved changes. {@code latest} contains the reserved services with their most
   * recent health check results.
   */
  public void publishReserved(long nowNanos, List<ServiceInstance> latest) {
    if (local.publishReserved(nowNanos, latest)) {
      publication.onLocalChange(nowNanos);
    }
  }

  public void release() {
    local.release();
  }

  /** Deregisters a local service. Returns false if the service was not registered. */
  public boolean deregister(long nowNanos, String id) {
    boolean removed = local.deregister(nowNanos, id);
    if (removed) {
      publication.onLocalChange(nowNanos);
    }
    return removed;
  }

  /**
   * Calls {@code done} exactly once, when the peers have acknowledged the local changes or the wait
   * times out.
   */
  public void awaitAcks(long nowNanos, Consumer<Acknowledgements> done) {
    ackCollector.await(nowNanos, done);
  }

  /**
   * Starts fetching changes that may have been missed. {@link #isCatchingUp} is true until they
   * have arrived.
   */
  public void catchUp(long nowNanos) {
    catchUp.begin(nowNanos);
  }

  /**
   * Tells whether the known alive and suspect members are assumed to make up the whole cluster,
   * which may end the catch-up. While false, this node does not report its catalog's completeness
   * to peers, and can finish catching up only from a peer with a complete catalog. Call this method
   * after each input, but never in the middle of merging a member list.
   */
  public void onMembersKnown(boolean value) {
    catchUp.onMembersKnown(value);
  }

  /** Sets the freshness that readers see. */
  public void freshness(Freshness value) {
    view.freshness(value);
  }

  /** Sets the {@linkplain CatalogSnapshot#problem problem} that readers see. */
  public void problem(Optional<String> value) {
    view.problem(value);
  }

  // Accessors.

  /** Returns whether a {@link #catchUp} is in progress. */
  public boolean isCatchingUp() {
    return catchUp.isRunning();
  }

  /** Returns when the latest catch-up began, or last received a page. */
  public long catchUpProgressNanos() {
    return catchUp.progressNanos();
  }

  /** Returns whether any alive or suspect peer supports the catalog protocol. */
  public boolean hasCapablePeer() {
    return peers.capableCount() > 0;
  }

  /**
   * Returns whether there is anything to piggyback; if not, {@link #piggyback} need not be called.
   */
  public boolean wantsPiggyback(long nowNanos) {
    return !broadcasts.isEmpty() || digests.mayPiggyback(nowNanos);
  }

  /**
   * Returns the body of a user message to piggyback on a packet to a member, or an empty body if
   * there is nothing to send. The call counts as a transmission.
   */
  public Bytes piggyback(long nowNanos, String member, int maxBytes) {
    if (peers.capable(member) == null) {
      return Bytes.EMPTY;
    }
    Bytes body = broadcasts.piggyback(nowNanos, maxBytes);
    if (body.isEmpty()
        && digests.mayPiggyback(nowNanos)
        && !isLoading()
        && antiEntropy.digestOfAll().size() <= maxBytes) {
      expireState(nowNanos);
      counters.increment(CatalogCounter.DIGESTS_SENT);
      body = antiEntropy.digestOfAll();
      digests.onPiggybacked(nowNanos);
    }
    counters.add(CatalogCounter.BYTES_SENT, body.size());
    return body;
  }

  /** Returns the visible catalog. The same instance is returned until something changes. */
  public CatalogSnapshot snapshot() {
    return view.snapshot();
  }

  /** Returns the number of records in all logs, including tombstones. */
  int records() {
    return replicas.records();
  }

  /** Returns the number of logs, including the local one once it is published. */
  int logs() {
    return replicas.size();
  }

  /** Returns the worst freshness among services with rejected changes. */
  public Freshness rejectedFreshness() {
    return refused.freshness();
  }

  public Counters<CatalogCounter> counters() {
    return counters;
  }

  // Message handling.

  /**
   * Called when a stream response is too large to fit in memory. The response may have contained a
   * requested log.
   */
  public void onStreamTooLarge(long nowNanos) {
    refused.onResponseTooLarge(nowNanos, peers);
    catchUp.onProgress(nowNanos);
  }

  private void onMessage(long nowNanos, @Nullable PeerAddress from, CatalogMessage message) {
    if (message instanceof Blocks blocks) {
      blockReceiver.onBlocks(nowNanos, peers.capableAt(from), blocks);
      returned.onBlocks(nowNanos, blocks.blocks());
      ackResponder.onBlocks(blocks.blocks());
      if (from == null && !blocks.broadcast()) {
        catchUp.onPage(nowNanos);
      } else {
        catchUp.onProgress(nowNanos);
      }
      return;
    }
    CatalogPeer sender = peers.capable(message.sender());
    if (sender == null) {
      counters.increment(CatalogCounter.UNKNOWN_SENDER);
      outbox.ownerIsUnknown(nowNanos, message.sender());
      return;
    }
    switch (message) {
      case Digest digest when digest.asks() -> {
        Completeness own =
            local.isPublished()
                ? catchUp.completeness(returned.isWaitingForOwners(nowNanos))
                : Completeness.UNSTATED;
        antiEntropy.onAskingDigest(sender, digest, own);
      }
      case Digest digest when !isLoading() -> antiEntropy.onDigest(sender, digest);
      case Summary summary -> onSummary(nowNanos, sender, summary);
      case Request request -> antiEntropy.onRequest(nowNanos, sender, request);
      case Truncated truncated -> antiEntropy.onTruncated(sender, truncated);
      case AckRequest request -> ackResponder.onRequest(nowNanos, sender, request);
      case Ack ack -> ackCollector.onAck(sender, ack);
      case Digest _, Fetch _, Blocks _ -> {}
    }
  }

  private void onSummary(long nowNanos, CatalogPeer sender, Summary summary) {
    for (LogState state : summary.logs()) {
      if (state.owner().equals(localName)) {
        publication.onClaim(nowNanos, state);
      }
    }
    publication.publish(nowNanos);
    boolean requested = antiEntropy.onSummary(nowNanos, sender, summary, catchUp::isFetching);
    if (requested && !fetches.isAnyRunning() && !catchUp.isFetching()) {
      digests.expedite(nowNanos);
    }
    returned.onSummary(nowNanos, summary, requested);
    if (catchUp.isRunning() && summary.completeness() == Completeness.COMPLETE) {
      returned.onCatchUp(nowNanos, summary);
    }
    catchUp.onSummary(nowNanos, summary, requested);
    catchUp.unknownOwner().ifPresent(owner -> outbox.ownerIsUnknown(nowNanos, owner));
  }

  /**
   * Returns whether catch-up is currently downloading a page. Digest comparisons are skipped during
   * the download, because they would list all the missing logs again and compete for bandwidth.
   */
  private boolean isLoading() {
    return catchUp.isRunning() && fetches.isAnyRunning();
  }

  // Timer handling.

  private void sendStandaloneDigest(long nowNanos) {
    expireState(nowNanos);
    CatalogPeer peer = peers.randomOne().orElse(null);
    if (peer == null) {
      digests.onNoPeer(nowNanos);
      return;
    }
    if (!isLoading()) {
      counters.increment(CatalogCounter.DIGESTS_SENT);
      antiEntropy.compareWith(peer, false);
    }
    digests.onSentStandalone(nowNanos);
  }

  /**
   * Removes expired state. Called before each digest is sent, so that digests never cover expired
   * state.
   */
  private void expireState(long nowNanos) {
    local.forgetTombstones(nowNanos);
    replicas.expire(nowNanos);
    antiEntropy.reportRefusals();
  }
}
