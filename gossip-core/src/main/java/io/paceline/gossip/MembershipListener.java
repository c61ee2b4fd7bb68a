package io.paceline.gossip;

import io.paceline.gossip.message.PeerAddress;

/**
 * Receives the events of the cluster: on its own executor, one call at a time, in the order in
 * which the local node learnt of them. Exceptions are logged; the listener keeps receiving events.
 * A slow listener delays no other one, and has several events of one member folded into one. Events
 * that the executor rejects are delivered with the next event.
 */
@FunctionalInterface
public interface MembershipListener {
  /** Something happened to a member. */
  void onMembership(MembershipEvent event);

  /** A user event arrived, or was fired here. */
  default void onUserEvent(UserEvent event) {}

  /**
   * Another process has this node's name and keeps it. The node closes itself, as a serf agent
   * does, and rejects registrations from now on: services of two processes under one name would
   * hide each other. Start it again with another name.
   *
   * @param keeper the address of the other process
   */
  default void onNameLost(PeerAddress keeper) {}
}
