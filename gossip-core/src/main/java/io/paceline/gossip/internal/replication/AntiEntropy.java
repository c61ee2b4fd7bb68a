package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.hash.StableHash;
import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.Digest;
import io.paceline.gossip.internal.replication.CatalogMessage.Fetch;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Request;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.CatalogMessage.Truncated;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repairs what broadcasts missed, by comparing logs with one random member at a time.
 *
 * <pre>{@code
 * A  --- Digest: 32 checksums ------------------------->  B   equal: the end, after about 300 bytes
 * A  <-- Summary of the parts that differ ----------  B   crowded parts: a Digest of the part
 * A  --- Request: logs where B is ahead ----------->  B
 * A  --- Summary: logs where A is ahead ----------->  B   B requests them
 * A  <-- Blocks ------------------------------------  B   too large: Truncated, and A fetches them
 * }</pre>
 *
 * <p>Records are sent only on request, since only the receiver knows whether it can accept them:
 * whether the owner is alive or suspect in its table, and whether it has room. The comparison ends
 * by itself, since a summary is answered only if one side is ahead.
 *
 * <p>Any process with the gossip key can forge any copy, and only the owner can detect the forgery
 * (rule M16). A forgery that is ahead spreads until the owner sees it. Any other difference that
 * two copies cannot resolve is reported to the owner. The owner responds with a new epoch, or with
 * its state if the epochs are far apart.
 */
final class AntiEntropy {
  private final String localName;
  private final Replicas replicas;
  private final PeerTable peers;
  private final RefusedLogs refused;
  private final CatalogTransmitter transmitter;
  private final PageFetches fetches;

  private final TokenBucket responses = new TokenBucket(CatalogLimits.RESPONSE_BYTES);

  private @Nullable List<Long> encodedChecksums;
  private Bytes encodedDigest = Bytes.EMPTY;

  AntiEntropy(
      String localName,
      Replicas replicas,
      PeerTable peers,
      RefusedLogs refused,
      CatalogTransmitter transmitter,
      PageFetches fetches) {
    this.localName = localName;
    this.replicas = replicas;
    this.peers = peers;
    this.refused = refused;
    this.transmitter = transmitter;
    this.fetches = fetches;
  }

  /**
   * Starts a comparison of all logs.
   *
   * @param asks whether to request a response even if all logs are equal
   */
  void compareWith(CatalogPeer peer, boolean asks) {
    if (asks) {
      transmitter.send(peer, digest(HashRange.ALL, true));
    } else {
      transmitter.send(peer, digestOfAll());
    }
  }

  /** Returns the digest of all logs; its encoding is cached until the next change. */
  @SuppressWarnings("ReferenceEquality") // the checksums are replaced only when they change
  Bytes digestOfAll() {
    List<Long> checksums = replicas.checksums(HashRange.ALL);
    if (checksums != encodedChecksums) {
      encodedChecksums = checksums;
      encodedDigest = CatalogCodec.encode(digest(HashRange.ALL, false));
    }
    return encodedDigest;
  }

  /** Returns whether the message is a full digest that matches this node's digest. */
  boolean isOurDigest(Bytes message) {
    return CatalogCodec.isDigest(message) && CatalogCodec.isSameDigest(message, digestOfAll());
  }

  private Digest digest(HashRange range, boolean asks) {
    return new Digest(localName, range, replicas.checksums(range), asks);
  }

  /** Asks an owner for the current state of its log, which is hidden on this node. */
  void askOwner(CatalogPeer owner, LogReplica hidden) {
    // Send our replica's state first. An owner that restarted without services publishes its log
    // only after learning that a peer has a replica.
    remind(owner);
    HashRange range = new HashRange(hidden.hash(), hidden.hash());
    transmitter.send(owner, new Summary(localName, List.of(range), List.of()));
  }

  /** Tells a peer which version of its log this node holds. */
  void remind(CatalogPeer peer) {
    LogReplica log = replicas.log(peer.name());
    List<LogState> remembered = log == null ? List.of() : List.of(LogState.of(log));
    transmitter.send(peer, new Summary(localName, List.of(), remembered));
  }

  /** Reports rejected log states to their owners, so that the owners can refute forgeries. */
  void reportRefusals() {
    for (LogState state : refused.nextToReport()) {
      LogReplica log = replicas.log(state.owner());
      if (log != null) {
        refused.onMerged(log);
      }
      if (refused.contains(state.owner())) {
        reportToOwner(state);
      }
    }
  }

  private void reportToOwner(LogState state) {
    CatalogPeer owner = peers.capable(state.owner());
    if (owner != null) {
      transmitter.send(owner, new Summary(localName, List.of(), List.of(state)));
    }
  }

  /** Requests a full copy of an owner's log from a peer. */
  void requestWhole(CatalogPeer peer, String owner) {
    transmitter.send(peer, new Request(localName, List.of(LogState.none(owner))));
  }

  /**
   * Asks an owner for only the changes that the local copy lacks, even if its log was rejected.
   * Does nothing while that log is being fetched.
   */
  void requestChanges(CatalogPeer owner) {
    if (!fetches.isFetching(owner.name(), owner)) {
      LogReplica copy = replicas.log(owner.name());
      LogState held = copy == null ? LogState.none(owner.name()) : LogState.of(copy);
      transmitter.send(owner, new Request(localName, List.of(held)));
    }
  }

  /** Requests the changes that are missing from the local copy of an owner's log. */
  void request(CatalogPeer peer, String owner) {
    transmitter.send(peer, new Request(localName, List.of(wanted(owner))));
  }

  /**
   * Requests logs for which the peer has newer versions. The peer responds with the first log plus
   * as many others as fit.
   */
  void request(long nowNanos, CatalogPeer peer, List<LogState> theirs) {
    refused.onRequested(nowNanos, theirs.getFirst());
    List<LogState> ours = theirs.stream().map(state -> wanted(state.owner())).toList();
    Bytes request = CatalogCodec.encode(new Request(localName, ours));
    if (request.size() <= CatalogLimits.PACKET_BYTES) {
      transmitter.send(peer, request);
    } else {
      fetches.fetch(peer, ours);
    }
  }

  /** Returns whether any fetch is in progress. See {@link PageFetches#isAnyRunning}. */
  boolean isFetching() {
    return fetches.isAnyRunning();
  }

  /**
   * Returns the starting point for requesting an owner's log. If the replica is missing or behind
   * its own floor, the whole log is requested, regardless of the peer's floor. The same applies if
   * the log was rejected for exceeding a limit, since the replica may be full of forged records.
   */
  private LogState wanted(String owner) {
    LogReplica log = replicas.log(owner);
    return log == null || log.isBehindFloor() || refused.contains(owner)
        ? LogState.none(owner)
        : LogState.of(log);
  }

  /**
   * Handles a digest that requires a response. Replies with a single summary of all logs that may
   * differ, even if there are none.
   */
  void onAskingDigest(CatalogPeer sender, Digest digest, Completeness completeness) {
    // Report our replica of the sender's log before sending the summary, because the sender starts
    // publishing on the first response it receives.
    remind(sender);
    HashRange range = digest.range();
    List<Long> ours = replicas.checksums(range);
    List<HashRange> differing = new ArrayList<>();
    for (int i = 0; i < HashRange.PARTS; i++) {
      if (!ours.get(i).equals(digest.checksums().get(i))) {
        addJoined(differing, range.isTiny() ? range : range.part(i));
      }
    }
    List<LogState> logs =
        differing.stream()
            .flatMap(part -> replicas.visibleIn(part).stream())
            .map(LogState::of)
            .toList();
    transmitter.send(sender, new Summary(localName, differing, logs, completeness));
  }

  void onDigest(CatalogPeer sender, Digest digest) {
    HashRange range = digest.range();
    List<Long> ours = replicas.checksums(range);
    List<HashRange> toList = new ArrayList<>();
    for (int i = 0; i < HashRange.PARTS; i++) {
      long theirs = digest.checksums().get(i);
      if (ours.get(i) != theirs) {
        compare(sender, range.isTiny() ? range : range.part(i), theirs == 0, toList);
      }
    }
    sendSummaries(sender, toList);
  }

  private void compare(
      CatalogPeer sender, HashRange part, boolean theirsIsEmpty, List<HashRange> toList) {
    int maxListedOwners = CatalogLimits.LISTED_OWNERS;
    boolean tooManyOwners = replicas.visibleIn(part, maxListedOwners + 1).size() > maxListedOwners;
    if (tooManyOwners && !theirsIsEmpty && !part.isTiny()) {
      transmitter.send(sender, digest(part, false));
    } else {
      addJoined(toList, part);
    }
  }

  /** Appends a range, merging it with the previous range if they are adjacent. */
  private static void addJoined(List<HashRange> ranges, HashRange part) {
    int last = ranges.size() - 1;
    if (last >= 0 && ranges.get(last).equals(part)) {
      // Skip the duplicate. A range that is too small to split is passed in repeatedly.
      return;
    }
    if (last >= 0 && ranges.get(last).last() + 1 == part.first()) {
      ranges.set(last, new HashRange(ranges.get(last).first(), part.last()));
    } else {
      ranges.add(part);
    }
  }

  private void sendSummaries(CatalogPeer to, List<HashRange> ranges) {
    int bytes = 0;
    for (HashRange range : ranges) {
      for (LogReplica log : replicas.visibleIn(range)) {
        bytes += CatalogCodec.stateBytes(log.owner());
      }
    }
    boolean few = bytes <= CatalogLimits.PACKETS_PER_RESPONSE * CatalogLimits.PACKET_BYTES;
    int bodyBytes = few ? CatalogLimits.PACKET_BYTES : CatalogLimits.STREAM_BYTES;
    SummaryPacker packer = new SummaryPacker(localName, bodyBytes);
    for (HashRange range : ranges) {
      packer.add(range, replicas.visibleIn(range));
    }
    packer.summaries().forEach(summary -> transmitter.send(to, summary));
  }

  /**
   * Requests logs that are newer on the sender, and tells the sender which logs are newer on this
   * node.
   *
   * @param isComing tests whether an owner's log has already been requested
   * @return whether anything was requested, by this call or an earlier one
   */
  boolean onSummary(
      long nowNanos, CatalogPeer sender, Summary summary, Predicate<String> isComing) {
    Set<String> listed = new HashSet<>();
    List<LogState> wanted = new ArrayList<>();
    List<LogState> ahead = new ArrayList<>();
    for (LogState theirs : summary.logs()) {
      if (listed.add(theirs.owner())) {
        compare(nowNanos, sender, theirs, wanted, ahead);
      }
    }
    for (HashRange range : summary.ranges()) {
      for (LogReplica log : replicas.visibleIn(range)) {
        if (listed.contains(log.owner())) {
          continue;
        }
        if (log.isBehindFloor()) {
          reportToOwner(LogState.of(log));
        } else {
          ahead.add(LogState.of(log));
        }
      }
    }
    boolean isBehind = !wanted.isEmpty();
    wanted.removeIf(
        theirs -> isComing.test(theirs.owner()) || fetches.isFetching(theirs.owner(), sender));
    if (!wanted.isEmpty()) {
      // Rotate the list, so that an oversized log cannot permanently block the others.
      Collections.rotate(wanted, Math.floorMod(StableHash.mix(nowNanos), wanted.size()));
      request(nowNanos, sender, wanted);
    }
    if (!ahead.isEmpty()) {
      transmitter.send(sender, new Summary(localName, List.of(), ahead));
    }
    return isBehind;
  }

  private void compare(
      long nowNanos,
      CatalogPeer sender,
      LogState theirs,
      List<LogState> wanted,
      List<LogState> ahead) {
    LogReplica log = replicas.log(theirs.owner());
    if (log != null) {
      boolean far = log.logId().isFarFrom(theirs.logId());
      if (sender.name().equals(log.owner())) {
        if (far) {
          replicas.reset(log, theirs.logId());
        }
      } else if (far || log.isBehindFloor() || theirs.divergesFrom(log)) {
        reportToOwner(LogState.of(log));
      }
      if (far ? log.owner().equals(localName) : isUseful(log, theirs)) {
        ahead.add(LogState.of(log));
      }
    }
    if (wants(nowNanos, theirs)) {
      wanted.add(theirs);
    }
  }

  /**
   * Returns whether a peer's replica contains changes that this node is missing and would accept.
   */
  boolean wants(long nowNanos, LogState theirs) {
    LogReplica log = replicas.log(theirs.owner());
    LogState ours = log == null ? LogState.none(theirs.owner()) : LogState.of(log);
    return theirs.isAheadOf(ours)
        && (log == null || !log.logId().isFarFrom(theirs.logId()))
        && isAcceptable(nowNanos, theirs);
  }

  /** Returns whether the log would be accepted. The local log is never accepted from a peer. */
  private boolean isAcceptable(long nowNanos, LogState theirs) {
    return peers.capable(theirs.owner()) != null && !refused.isBackingOff(nowNanos, theirs);
  }

  void onRequest(long nowNanos, CatalogPeer sender, Request request) {
    List<LogBlock> page = page(nowNanos, request.logs());
    if (transmitter.fitInDatagrams(page)) {
      responses.charge(nowNanos, transmitter.send(List.of(sender), page, false));
    } else {
      // Charge the rate limiter for building the page, even though it isn't sent.
      responses.charge(nowNanos, page.stream().mapToLong(BlockPacker::bytes).sum());
      transmitter.send(sender, new Truncated(localName, request.logs()));
    }
  }

  /** Retries a truncated request over TCP, omitting the changes that have arrived since. */
  void onTruncated(CatalogPeer sender, Truncated truncated) {
    List<LogState> states = new ArrayList<>();
    for (LogState requested : truncated.logs()) {
      LogState current = wanted(requested.owner());
      states.add(current.isAheadOf(requested) ? current : requested);
    }
    fetches.fetch(sender, states);
  }

  /** Returns the encoded response to a fetch, or empty bytes if there is nothing to send. */
  Bytes onFetch(long nowNanos, Fetch fetch) {
    List<Bytes> bodies =
        BlockPacker.pack(page(nowNanos, fetch.logs()), false, CatalogLimits.STREAM_BYTES);
    if (bodies.isEmpty()) {
      return Bytes.EMPTY;
    }
    responses.charge(nowNanos, bodies.getFirst().size());
    return transmitter.countedForStream(bodies.getFirst());
  }

  /**
   * Returns the changes for the first requested log, and for as many other logs as fit in one page.
   */
  private List<LogBlock> page(long nowNanos, List<LogState> requested) {
    if (!responses.hasCredit(nowNanos)) {
      // Rate-limit responses so that forged requests can't amplify traffic. The next digest
      // triggers a retry.
      return List.of();
    }
    List<LogBlock> blocks = new ArrayList<>();
    // Send a single page, because streaming a whole catalog would exceed both sides' memory.
    long bytesLeft = CatalogLimits.PAGE_BYTES - BlockPacker.HEAD_BYTES;
    for (LogState theirs : requested) {
      LogReplica log = replicas.log(theirs.owner());
      if (log != null && isUseful(log, theirs)) {
        LogBlock block = log.blockAfter(theirs.logId(), theirs.upTo());
        bytesLeft -= BlockPacker.bytes(block);
        if (bytesLeft < 0 && !blocks.isEmpty()) {
          break;
        }
        blocks.add(block);
      }
    }
    return List.copyOf(blocks);
  }

  /** Returns whether this replica can supply changes that the peer is missing. */
  private boolean isUseful(LogReplica log, LogState theirs) {
    return replicas.isVisible(log) && !log.isBehindFloor() && LogState.of(log).isAheadOf(theirs);
  }

  /**
   * Splits log states across several summaries. A hash range that doesn't fit is split at an owner
   * boundary.
   */
  private static final class SummaryPacker {
    private static final int RANGE_BYTES = 17;

    private final String sender;
    private final int maxBytes;
    private final List<Summary> summaries = new ArrayList<>();

    private List<HashRange> ranges = new ArrayList<>();
    private List<LogState> states = new ArrayList<>();
    private int bytes;

    SummaryPacker(String sender, int maxBytes) {
      this.sender = sender;
      this.maxBytes = maxBytes;
      this.bytes = headBytes();
    }

    private int headBytes() {
      return 3 * sender.length() + 24;
    }

    /** Adds a range and all of its logs, in hash order. */
    void add(HashRange range, List<LogReplica> logs) {
      long first = range.first();
      bytes += RANGE_BYTES;
      for (LogReplica log : logs) {
        int more = CatalogCodec.stateBytes(log.owner());
        if (bytes + more > maxBytes && log.hash() != first) {
          ranges.add(new HashRange(first, log.hash() - 1));
          close();
          first = log.hash();
          bytes += RANGE_BYTES;
        }
        states.add(LogState.of(log));
        bytes += more;
      }
      ranges.add(new HashRange(first, range.last()));
    }

    private void close() {
      if (!ranges.isEmpty()) {
        summaries.add(new Summary(sender, ranges, states));
        ranges = new ArrayList<>();
        states = new ArrayList<>();
        bytes = headBytes();
      }
    }

    List<Summary> summaries() {
      close();
      return summaries;
    }
  }
}
