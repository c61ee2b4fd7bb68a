package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;

/**
 * Receives the events of the cluster. A listener is called with one event at a time, in the order
 * in which the local node learned of them, and never on the event loop. Exceptions are logged; the
 * listener keeps receiving events. A slow listener does not delay other listeners; its events are
 * coalesced per member. Events that the executor rejects are delivered with the next event.
 */
@FunctionalInterface
public interface MembershipListener {
  /** Called for each membership change. */
  void onMembership(MembershipEvent event);

  /** Called for each user event, including those that this node has fired. */
  default void onUserEvent(UserEvent event) {}

  /**
   * Called when this node has lost a name conflict with another process. The node closes itself, as
   * a Serf agent does. It rejects registrations from now on, because the services of two processes
   * with one name would hide each other. Restart it with another name.
   *
   * @param winner the address of the other process
   */
  default void onNameLost(InetSocketAddress winner) {}
}
