package io.paceline.gossip.replication;

import io.paceline.gossip.replication.CatalogMessage.Ack;
import io.paceline.gossip.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.replication.CatalogMessage.LogState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Acknowledges the logs of peers that ask for it; see {@link AckCollector}. A copy that is behind
 * is completed from its owner first. The ack is sent only when the local readers see the copy.
 */
final class AckResponder {
  private final String localName;
  private final CatalogOutbox outbox;
  private final PeerTable peers;
  private final Replicas replicas;
  private final AntiEntropy antiEntropy;
  private final CatalogTransmitter transmitter;

  /** The states that the local copies have not reached, by owner; one for each peer at most. */
  private final Map<String, LogState> awaited = new HashMap<>();

  AckResponder(
      String localName,
      CatalogOutbox outbox,
      PeerTable peers,
      Replicas replicas,
      AntiEntropy antiEntropy,
      CatalogTransmitter transmitter) {
    this.localName = localName;
    this.outbox = outbox;
    this.peers = peers;
    this.replicas = replicas;
    this.antiEntropy = antiEntropy;
    this.transmitter = transmitter;
  }

  void onRequest(long nowNanos, CatalogPeer owner, AckRequest request) {
    LogState wanted = request.logs().isEmpty() ? null : request.logs().get(0);
    if (wanted == null || !wanted.owner().equals(owner.name())) {
      return;
    }
    awaited.put(owner.name(), wanted);
    if (!respondIfReached(owner.name()) && antiEntropy.wants(nowNanos, wanted)) {
      OwnerLog copy = replicas.log(owner.name());
      if (copy == null) {
        antiEntropy.requestWhole(owner, owner.name());
      } else {
        antiEntropy.request(owner, copy);
      }
    }
  }

  /** These blocks were merged. */
  void onBlocks(List<LogBlock> blocks) {
    blocks.forEach(block -> respondIfReached(block.owner()));
  }

  void forget(String owner) {
    awaited.remove(owner);
  }

  private boolean respondIfReached(String owner) {
    LogState wanted = awaited.get(owner);
    OwnerLog copy = wanted == null ? null : replicas.log(owner);
    if (wanted == null
        || copy == null
        || !copy.logId().equals(wanted.logId())
        || copy.upTo() < wanted.upTo()) {
      return false;
    }
    awaited.remove(owner);
    Ack ack = new Ack(localName, List.of(LogState.of(copy)));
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
