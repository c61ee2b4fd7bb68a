package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;

/**
 * Receives cluster events. Events are delivered one at a time, in the order the local node learned
 * of them, and never on the event loop. If a listener throws, the exception is logged and delivery
 * continues. A slow listener does not delay others, but its events are coalesced per member. If the
 * executor rejects a delivery, it is retried when the next event arrives.
 */
@FunctionalInterface
public interface MembershipListener {
  /** Called for each membership change. */
  void onMembership(MembershipEvent event);

  /** Called for each user event, including events fired by this node. */
  default void onUserEvent(UserEvent event) {}

  /**
   * Called when this node loses a name conflict with another process. Like a Serf agent, the node
   * shuts down. It also rejects further registrations, because two processes with the same name
   * would hide each other's services. Restart the node under a different name.
   *
   * @param winner the other process's address
   */
  default void onNameLost(InetSocketAddress winner) {}
}
