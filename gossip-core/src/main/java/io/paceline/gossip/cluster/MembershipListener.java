package io.paceline.gossip.cluster;

import java.net.InetSocketAddress;

/**
 * Receives the events of the cluster: never on the event loop, one call at a time, in the order in
 * which the local node learnt of them. Exceptions are logged; the listener keeps receiving events.
 * A slow listener does not delay other listeners; its events are coalesced per member. Events that
 * the executor rejects are delivered with the next event.
 */
@FunctionalInterface
public interface MembershipListener {
  /** Called for each membership change. */
  void onMembership(MembershipEvent event);

  /** A user event arrived, or was fired here. */
  default void onUserEvent(UserEvent event) {}

  /**
   * This node lost a name conflict with another process. The node closes itself, as a serf agent
   * does, and rejects registrations from now on: services of two processes under one name would
   * hide each other. Start it again with another name.
   *
   * @param winner the address of the other process
   */
  default void onNameLost(InetSocketAddress winner) {}
}
