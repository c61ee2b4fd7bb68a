package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;

/**
 * The catalog's output. Calls come in order, on the engine's thread, and must never re-enter the
 * catalog. Bodies are those of memberlist user messages and begin with {@link
 * CatalogProtocol#FIRST_BYTE}.
 */
public interface CatalogOutbox {
  /**
   * Send one datagram, best effort; the body has at most {@link ReplicationConfig#packetBytesMax}.
   */
  void send(PeerAddress to, Bytes body);

  /** Send by stream, as a reliable user message. It may still be lost; nothing is reported. */
  void sendReliable(PeerAddress to, Bytes body);

  /** Whether streams to this address are blocked, so that only datagrams arrive. */
  default boolean isTcpBlocked(PeerAddress to) {
    return false;
  }

  /** A peer sends fragments: its streams do not reach the local member. */
  default void tcpBlockedFrom(long nowNanos, CatalogPeer peer) {}

  /** A limit was reached in an exchange that concerns this member. To be logged. */
  default void limitReached(CatalogPeer peer, String detail) {}

  /**
   * Runs a step when the readers of the local catalog have its present state: later, as an input of
   * its own. Without readers, it may run at once.
   */
  default void afterDelivery(Runnable step) {
    step.run();
  }

  /** The local log has started this epoch. A node with a data directory stores the number. */
  void epochChosen(long epoch);
}
