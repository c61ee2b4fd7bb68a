package io.paceline.gossip.engine;

import io.paceline.catalog.Transport;
import io.paceline.gossip.message.PeerAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reports that UDP or TCP is blocked between the local member and a peer, at a limited rate. */
final class TransportWarnings {
  /** For each peer. */
  static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  static final int PEERS_MAX = 1_024;

  private final Outbox out;

  /** When each peer was last reported, oldest first. */
  private final Map<String, Long> namedNanos = new LinkedHashMap<>();

  TransportWarnings(Outbox out) {
    this.out = out;
  }

  /**
   * One of the two protocols is blocked.
   *
   * @param to the blocked destination: the peer or the local member
   */
  void warn(long nowNanos, String peer, PeerAddress to, Transport blocked) {
    namedNanos.values().removeIf(named -> nowNanos - named >= INTERVAL_NANOS);
    if (namedNanos.size() < PEERS_MAX && namedNanos.putIfAbsent(peer, nowNanos) == null) {
      out.event(new EngineEvent.TransportBlocked(peer, to, blocked));
    }
  }
}
