package io.paceline.gossip.internal.transport;

import io.paceline.gossip.internal.message.PeerAddress;

/**
 * Decides where a driver sends its packets and streams. The test kit overrides the routing to
 * simulate partitions between nodes that share an IP address. Called on the engine's event loop, so
 * implementations must not block.
 */
public interface PeerRouting {
  /** Sends everything directly to the peer. */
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
