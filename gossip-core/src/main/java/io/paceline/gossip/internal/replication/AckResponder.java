package io.paceline.gossip.internal.replication;

import io.paceline.gossip.internal.replication.CatalogMessage.Ack;
import io.paceline.gossip.internal.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Responds to ack requests from a peer's {@link AckCollector}. If the local replica of the peer's
 * log is behind, it is brought up to date first. The ack is sent only after the changes are visible
 * to local readers.
 *
 * <p>If the log exceeds this member's limits, the member still sends an ack once it has {@linkplain
 * LogReplica#withholdOutdated hidden the instances} that must no longer receive requests.
 */
final class AckResponder {
  /**
   * The state that a replica must reach before it can be acked, and the number of ack requests
   * received since the last ack.
   */
  private record Awaited(LogState state, long requests) {}

  private final String localName;
  private final CatalogOutbox outbox;
  private final PeerTable peers;
  private final Replicas replicas;
  private final RefusedLogs refused;
  private final AntiEntropy antiEntropy;
  private final CatalogTransmitter transmitter;

  /** The pending ack requests, keyed by log owner. */
  private final Map<String, Awaited> awaited = new HashMap<>();

  AckResponder(
      String localName,
      CatalogOutbox outbox,
      PeerTable peers,
      Replicas replicas,
      RefusedLogs refused,
      AntiEntropy antiEntropy,
      CatalogTransmitter transmitter) {
    this.localName = localName;
    this.outbox = outbox;
    this.peers = peers;
    this.replicas = replicas;
    this.refused = refused;
    this.antiEntropy = antiEntropy;
    this.transmitter = transmitter;
  }

  void onRequest(long nowNanos, CatalogPeer owner, AckRequest request) {
    LogState wanted = request.logs().isEmpty() ? null : request.logs().getFirst();
    if (wanted == null || !wanted.owner().equals(owner.name())) {
      return;
    }
    Awaited before = awaited.get(owner.name());
    long requests = before == null ? 1 : before.requests + 1;
    awaited.put(owner.name(), new Awaited(wanted, requests));
    if (respondIfReached(owner.name())) {
      return;
    }
    if (refused.contains(owner.name())) {
      // Ask the owner, because the other peers have probably hit their limits too. Request only the
      // changes, because the whole log may be too large to receive.
      antiEntropy.requestChanges(owner);
    } else if (antiEntropy.wants(nowNanos, wanted)) {
      fetch(owner, requests);
    }
  }

  /**
   * Fetches the missing changes, escalating with each ack request. The first request triggers no
   * fetch, because the broadcast is usually right behind it. The second triggers a fetch from a
   * random peer, since nearly all peers have the change by then. The owner is the last resort;
   * otherwise it would have to send the change to a third of a large cluster.
   */
  private void fetch(CatalogPeer owner, long requests) {
    if (requests > 1) {
      antiEntropy.request(requests == 2 ? peers.randomOne().orElse(owner) : owner, owner.name());
    }
  }

  /** Sends any acks that were waiting for these blocks to be merged or rejected. */
  void onBlocks(List<LogBlock> blocks) {
    for (LogBlock block : blocks) {
      String owner = block.owner();
      if (!respondIfReached(owner) && refused.contains(owner) && continuesCopy(block)) {
        respondIfReached(owner, LogState.of(block));
      }
    }
  }

  /**
   * Returns whether the block would bring the local replica up to the block's last version without
   * leaving a gap.
   */
  private boolean continuesCopy(LogBlock block) {
    LogReplica copy = replicas.log(block.owner());
    return block.whole()
        || (copy != null && copy.logId().equals(block.logId()) && block.from() <= copy.upTo());
  }

  void forget(String owner) {
    awaited.remove(owner);
  }

  private boolean respondIfReached(String owner) {
    LogReplica copy = awaited.containsKey(owner) ? replicas.log(owner) : null;
    return copy != null && respondIfReached(owner, LogState.of(copy));
  }

  private boolean respondIfReached(String owner, LogState seen) {
    Awaited wanted = awaited.get(owner);
    if (wanted == null
        || !seen.logId().equals(wanted.state.logId())
        || seen.upTo() < wanted.state.upTo()) {
      return false;
    }
    awaited.remove(owner);
    Ack ack = new Ack(localName, List.of(seen));
    outbox.afterDelivery(() -> send(owner, ack));
    return true;
  }

  private void send(String owner, Ack ack) {
    CatalogPeer to = peers.capable(owner);
    if (to != null) {
      transmitter.send(to, ack);
    }
  }
}
