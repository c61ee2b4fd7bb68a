package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.swim.SwimOutbox;

/** Receives all engine output. Follows the same contract as {@link SwimOutbox}. */
public interface Outbox extends SwimOutbox {
  /**
   * Reports an event to the node's owner. Implementations must not call the owner's code
   * synchronously.
   */
  void event(EngineEvent event);

  /**
   * Resolves a seed (a host or a provider name) on another thread and passes the result to {@link
   * GossipEngine#onResolved}.
   */
  void resolve(String seed);

  /** Closes the connection that is kept for the next stream to a peer, if the driver keeps any. */
  default void closeIdleConnection(PeerAddress peer) {}

  /**
   * Counts a peer fault and logs it, subject to rate limiting.
   *
   * @param kind the fault category; must be a constant so that the number of kinds is bounded
   * @param detail a description, which may contain text from the peer
   */
  void fault(String kind, PeerAddress peer, String detail);
}
