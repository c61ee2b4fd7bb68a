package io.paceline.gossip.replication;

import io.paceline.gossip.replication.CatalogMessage.Ack;
import io.paceline.gossip.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Acknowledges a peer's log when that peer requests an ack; see {@link AckCollector}. If the local
 * copy is behind, it is brought up to date first. The ack is sent only when the local readers see
 * the copy.
 *
 * <p>A member that cannot store the log within its limits acknowledges it too, as soon as it has
 * {@linkplain OwnerLog#withholdOutdated hidden the instances} that must no longer receive requests.
 */
final class AckResponder {
  /**
   * A state that the local copy has not reached yet, and how many ack requests the owner has sent
   * since the last ack.
   */
  private record Awaited(LogState state, long requests) {}

  private final String localName;
  private final CatalogOutbox outbox;
  private final PeerTable peers;
  private final Replicas replicas;
  private final RefusedLogs refused;
  private final AntiEntropy antiEntropy;
  private final CatalogTransmitter transmitter;

  /** The awaited state of each owner's log. */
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
    LogState wanted = request.logs().isEmpty() ? null : request.logs().get(0);
    if (wanted == null || !wanted.owner().equals(owner.name())) {
      return;
    }
    Awaited before = awaited.get(owner.name());
    long requests = before == null ? 1 : before.requests + 1;
    awaited.put(owner.name(), new Awaited(wanted, requests));
    if (respondIfReached(owner.name())) {
      return;
    }
    OwnerLog copy = replicas.log(owner.name());
    if (refused.contains(owner.name()) && (before == null || !before.state.equals(wanted))) {
      antiEntropy.request(owner, owner.name()); // the other peers are probably full as well
    } else if (refused.contains(owner.name()) && copy != null && requests == 2) {
      antiEntropy.requestChanges(owner, copy); // the whole log may be too large to be received
    } else if (antiEntropy.wants(nowNanos, wanted)) {
      fetch(owner, requests);
    }
  }

  /**
   * Fetches the missing changes, depending on how often the owner has requested an ack. The first
   * request fetches nothing, because it has usually just overtaken the broadcast. The second
   * request fetches from a random peer, because nearly all peers have the change by then. Only
   * later requests fetch from the owner, which would otherwise have to send the change to a third
   * of a large cluster.
   */
  private void fetch(CatalogPeer owner, long requests) {
    if (requests > 1) {
      antiEntropy.request(requests == 2 ? peers.randomOne().orElse(owner) : owner, owner.name());
    }
  }

  /** Sends the acks that are due after these blocks were merged or rejected. */
  void onBlocks(List<LogBlock> blocks) {
    for (LogBlock block : blocks) {
      String owner = block.owner();
      if (!respondIfReached(owner) && refused.contains(owner) && continuesCopy(block)) {
        respondIfReached(owner, LogState.of(block));
      }
    }
  }

  /**
   * Returns whether the block has all changes that the local copy lacks, up to the block's last
   * version.
   */
  private boolean continuesCopy(LogBlock block) {
    OwnerLog copy = replicas.log(block.owner());
    return block.whole()
        || (copy != null && copy.logId().equals(block.logId()) && block.from() <= copy.upTo());
  }

  void forget(String owner) {
    awaited.remove(owner);
  }

  private boolean respondIfReached(String owner) {
    OwnerLog copy = awaited.containsKey(owner) ? replicas.log(owner) : null;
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
