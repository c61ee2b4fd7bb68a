package io.paceline.gossip.engine;

import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.SwimOutbox;

/** The output of the whole engine. It follows the same contract as {@link SwimOutbox}. */
public interface Outbox extends SwimOutbox {
  /**
   * Report an event to the node's owner. The owner's code must run elsewhere, never within this
   * call.
   */
  void event(EngineEvent event);

  /**
   * Resolve a seed, which is a host or the name of a provider, on another thread. The result
   * arrives as {@link GossipEngine#onResolved}.
   */
  void resolve(String seed);

  /**
   * Count a fault of a peer, and log it at a limited rate.
   *
   * @param kind a constant, so that the number of kinds is bounded
   * @param detail a description, which may contain text from the peer
   */
  void fault(String kind, PeerAddress peer, String detail);
}
