package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.snapshot.MemberNode;
import io.paceline.common.memory.HeapBudget;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.replication.CatalogMessage.Ack;
import io.paceline.gossip.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.replication.CatalogMessage.Blocks;
import io.paceline.gossip.replication.CatalogMessage.Completeness;
import io.paceline.gossip.replication.CatalogMessage.Digest;
import io.paceline.gossip.replication.CatalogMessage.Fetch;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import io.paceline.gossip.replication.CatalogMessage.Request;
import io.paceline.gossip.replication.CatalogMessage.Summary;
import io.paceline.gossip.replication.CatalogMessage.Truncated;
import io.paceline.gossip.swim.Counters;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.wire.WireFormatException;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The replicated service catalog of one node. Inputs come with the time; output goes to the {@link
 * CatalogOutbox}. The catalog learns of members from its caller, and sends only to capable ones,
 * whose tag announces this protocol. It is confined to one thread.
 *
 * <p>Each member is the only writer of one log, which holds its services, and keeps a copy of every
 * other member's log (rule R1). Suppose that A registers a service. The record gets the next
 * version of A's log, say 7, and A sends it to three peers, which each forward it to three more. B
 * receives version 7 but lacks version 6, so after a short wait it requests that one. C misses the
 * broadcast altogether. About two seconds later, its digest differs from a peer's, and C requests
 * what it lacks (rule R4). If A fails, no record is written: each member hides its copy of A's log
 * (rule R5). If A restarts, it begins a log with a higher epoch, which replaces all copies (rule
 * R3).
 *
 * <p>The parts, from the inside out:
 *
 * <ul>
 *   <li>{@link OwnerLog}: a copy of one owner's log, and the rules for merging it
 *   <li>{@link Replicas}: all logs, which of them are shown, and their limits
 *   <li>{@link RefusedLogs}: the logs that exceed those limits
 *   <li>{@link LocalLog}: the local node's log; {@link LogPublisher}: its epoch and publication
 *   <li>{@link CatalogBroadcasts}: outgoing changes and their retransmission
 *   <li>{@link BlockReceiver}: incoming changes
 *   <li>{@link AntiEntropy}: comparison with one member at a time, which repairs the rest
 *   <li>{@link PageFetches}: the large transfers that are running
 *   <li>{@link CatchUp}: whether all logs have arrived
 *   <li>{@link ReturnedOwners}: whether the kept log of a member that was down is current
 *   <li>{@link AckCollector}, {@link AckResponder}: whether the peers have the local changes
 *   <li>{@link CatalogView}: what readers see
 * </ul>
 */
public final class CatalogProtocol {
  /** The tag that advertises catalog support. Its value is {@link #VERSION}. */
  public static final String TAG = MemberNode.PROTOCOL_TAG;

  /**
   * The tag with a comma-separated list of the services for which a member may be missing
   * instances.
   */
  public static final String INCOMPLETE_TAG = "pl_inc";

  /** The tag with the Paceline release that a member runs. It is only displayed. */
  public static final String RELEASE_TAG = "pl_v";

  /**
   * The tag of a member whose services outlive its process. Peers do not open a crash watch on such
   * a member.
   */
  public static final String AGENT_TAG = "pl_agent";

  /** The tag of a member that is restarting. Its value is the grace period in seconds. */
  public static final String RESTART_TAG = "pl_restart";

  /** The protocol version, which is sent in the tag and in every message. */
  public static final int VERSION = 1;

  /** The first byte of every catalog message. No Serf message starts with it. */
  public static final int FIRST_BYTE = 0xC0;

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
   * @param timers the engine's timer queue, which the engine runs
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

    view = new CatalogView(peers);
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
   * Starts the catalog. This call must be the first input.
   *
   * @param epochStored what {@link CatalogOutbox#epochChosen} last reported before the restart; 0
   *     if that is not known
   * @param bootId a random number, different for each start
   */
  public void start(long nowNanos, long epochStored, long bootId) {
    local.start(epochStored, bootId);
    publication.start(nowNanos);
    digests.start(nowNanos);
  }

  /** Handles a member, possibly the local one, that became alive or suspect, or was updated. */
  public void onMemberUp(long nowNanos, CatalogPeer peer) {
    if (peer.name().equals(localName)) {
      view.showLocal(peer, local.registrations());
      return;
    }
    CatalogPeer before = peers.up(peer.name());
    if (before != null && before.crashedNanos() != null && peer.crashedNanos() == null) {
      onMemberDown(nowNanos, peer.name()); // it may be a new process, so its log is not trusted
    }
    if (peer.isCapable() && peers.capableCount() == 0) {
      digests.start(nowNanos);
    }
    peers.put(peer);
    OwnerLog kept = replicas.onUp(peer);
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
   * Handles a member that is dead or has left. Its log is kept for longer than its entry in the
   * member table, so that when a partition heals later, the log is not transferred again and no
   * older copy is exposed.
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

  /** Records that a member was rejected because of a limit, so its services are missing. */
  public void onMemberRefused(long nowNanos) {
    refusedMembers.onRefused(nowNanos);
  }

  /**
   * Handles the body of a user message whose first byte is {@link #FIRST_BYTE}. A message that
   * violates the protocol is counted and dropped.
   *
   * @param from the source of the packet; null for a stream
   * @return the response to send on that stream; empty if there is none
   */
  public Bytes onMessage(long nowNanos, @Nullable PeerAddress from, Bytes body) {
    if (antiEntropy.isOurDigest(body)) {
      return Bytes.EMPTY; // the common case in a converged cluster: skip decoding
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
    } catch (WireFormatException e) {
      counters.increment(CatalogCounter.MALFORMED);
    }
    return Bytes.EMPTY;
  }

  /**
   * Registers a service of the local node, or replaces the one with its id.
   *
   * @throws IllegalArgumentException if it exceeds a limit; nothing is changed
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
   * Publishes the reserved changes. The services are passed again with their latest check results.
   */
  public void publishReserved(long nowNanos, List<ServiceInstance> latest) {
    if (local.publishReserved(nowNanos, latest)) {
      publication.onLocalChange(nowNanos);
    }
  }

  public void release() {
    local.release();
  }

  /** Removes a service of the local node. Returns false if the service was not registered. */
  public boolean deregister(long nowNanos, String id) {
    boolean removed = local.deregister(nowNanos, id);
    if (removed) {
      publication.onLocalChange(nowNanos);
    }
    return removed;
  }

  /**
   * Calls back once, when the peers have acknowledged the local changes or the time limit is
   * reached.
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
   * Sets whether the alive and suspect members count as the whole cluster. If not, this node does
   * not tell peers how complete its catalog is, and catches up only with a peer whose catalog is
   * complete. Call this method after each input, never while a member list is half merged.
   */
  public void knowsMembers(boolean value) {
    catchUp.knowsMembers(value);
  }

  /** Records that this node has found members that its existing peers do not know about yet. */
  public void onClusterFoundLate(long nowNanos) {
    catchUp.onClusterFoundLate(nowNanos);
  }

  /** Sets the freshness that readers see. */
  public void freshness(Freshness value) {
    view.freshness(value);
  }

  // Accessors.

  /** See {@link #catchUp}. */
  public boolean isCatchingUp() {
    return catchUp.isRunning();
  }

  /** Returns whether the catch-up has made no progress for a long time. */
  public boolean isCatchUpStalled(long nowNanos) {
    return catchUp.isStalled(nowNanos);
  }

  /** Returns whether a peer with a catalog is alive or suspect. */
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
  public Bytes piggyback(long nowNanos, String member, int bytesMax) {
    if (peers.capable(member) == null) {
      return Bytes.EMPTY;
    }
    Bytes body = broadcasts.piggyback(nowNanos, bytesMax);
    if (body.isEmpty()
        && digests.mayPiggyback(nowNanos)
        && !isLoading()
        && antiEntropy.digestOfAll().size() <= bytesMax) {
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

  /** Returns the worst freshness of the services whose changes are being rejected. */
  public Freshness rejectedFreshness() {
    return refused.freshness();
  }

  public Counters<CatalogCounter> counters() {
    return counters;
  }

  // Transitions: messages.

  /** Handles a response that did not fit into memory, and that may have been a requested log. */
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
    } else if (message instanceof Digest digest && digest.asks()) {
      Completeness own =
          local.isPublished()
              ? catchUp.completeness(nowNanos, returned.isWaitingForOwners(nowNanos))
              : Completeness.UNSTATED;
      antiEntropy.onAskingDigest(sender, digest, own);
    } else if (message instanceof Digest digest && !isLoading()) {
      antiEntropy.onDigest(sender, digest);
    } else if (message instanceof Summary summary) {
      onSummary(nowNanos, sender, summary);
    } else if (message instanceof Request request) {
      antiEntropy.onRequest(nowNanos, sender, request);
    } else if (message instanceof Truncated truncated) {
      antiEntropy.onTruncated(sender, truncated);
    } else if (message instanceof AckRequest request) {
      ackResponder.onRequest(nowNanos, sender, request);
    } else if (message instanceof Ack ack) {
      ackCollector.onAck(sender, ack);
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
   * Returns whether the catch-up is receiving a page. A comparison would then list all missing logs
   * again, and compete with the page for the bandwidth.
   */
  private boolean isLoading() {
    return catchUp.isRunning() && fetches.isAnyRunning();
  }

  // Transitions: time.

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
   * Removes expired state. This runs before each digest, so that the digest excludes that state.
   */
  private void expireState(long nowNanos) {
    local.forgetTombstones(nowNanos);
    replicas.expire(nowNanos);
    antiEntropy.reportRefusals();
  }
}
