package io.paceline.gossip.engine;

import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.swim.SwimOutbox;

/** The output of the whole engine; the contract is that of {@link SwimOutbox}. */
public interface Outbox extends SwimOutbox {
  /** Report an event to the node's owner. Its code must run elsewhere, never within this call. */
  void event(EngineEvent event);

  /**
   * Resolve a seed, a host or the name of a provider, off this thread; the answer comes back as
   * {@link GossipEngine#onResolved}.
   */
  void resolve(String seed);

  /**
   * Count a fault of a peer, and log it at a limited rate.
   *
   * @param kind a constant of the code
   * @param detail may contain text of the peer
   */
  void fault(String kind, PeerAddress peer, String detail);
}
