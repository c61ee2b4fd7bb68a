package io.paceline.gossip.transport;

import io.paceline.gossip.message.PeerAddress;

/**
 * Decides where a driver sends its packets and streams. The test kit replaces it to partition nodes
 * that share one IP address. Called on the engine's event loop, so it must not block.
 */
public interface PeerRouting {
  /** The routing that sends everything directly to the peer. */
  PeerRouting DIRECT = new PeerRouting() {};

  /** Returns true if datagrams for this peer should be sent, or false if they should be dropped. */
  default boolean deliversPacket(PeerAddress peer) {
    return true;
  }

  /** Returns the address to connect to for a stream with this peer. */
  default PeerAddress streamAddress(PeerAddress peer) {
    return peer;
  }
}
