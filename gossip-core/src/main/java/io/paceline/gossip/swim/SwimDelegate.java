package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Transport;
import io.paceline.gossip.message.PeerAddress;

/**
 * The layer above SWIM: Serf and the service catalog. The delegate is called on the engine's thread
 * at the end of a transition. It may send and broadcast, but must not call an {@code on…} method of
 * the engine.
 */
public interface SwimDelegate {

  /** Returns this layer's part of a push/pull. */
  Bytes localState(long nowNanos);

  /** Merges the peer's part of a push/pull. */
  void mergeState(long nowNanos, Bytes state, boolean join);

  /** Piggybacks this layer's broadcasts on an outgoing packet. */
  void fill(long nowNanos, PacketBuilder packet);

  /** Returns whether {@link #fill} has broadcasts that should not wait for the next probe. */
  boolean hasBroadcasts();

  /** Returns the payload for the ack of a direct ping. */
  Bytes ackPayload();

  /** Called when a direct ping is acked. */
  void onPingAcked(long nowNanos, SwimMember peer, long rttNanos, Bytes payload);

  /**
   * Called when a member joins, or rejoins after it was dead or had left. The local member is also
   * reported, at startup.
   */
  void onJoined(long nowNanos, SwimMember member);

  /**
   * Called when an alive or suspect member's metadata, address, state or crash evidence changes.
   */
  void onUpdated(long nowNanos, SwimMember before, SwimMember member);

  /** Called when a second member independently confirms a suspicion, at most once per suspicion. */
  default void onSuspicionConfirmed(long nowNanos, SwimMember member) {}

  /** Called when a member is declared dead or leaves. */
  void onDown(long nowNanos, SwimMember member);

  /**
   * Returns whether this layer remembers a member as dead, even after SWIM has purged it. An alive
   * message about such a member counts only once the member has acked a ping.
   */
  default boolean isRememberedDead(String name) {
    return false;
  }

  /**
   * Returns whether a peer has announced a restart that may still be in progress. Such a peer is
   * not probed.
   */
  default boolean isRestarting(long nowNanos, SwimMember peer) {
    return false;
  }

  /** Returns the kind of a member with these encoded tags. */
  default MemberKind kindOf(Bytes meta) {
    return MemberKind.MEMBERLIST;
  }

  /**
   * Called when another process wins a conflict over the local member's name. This node must shut
   * down.
   *
   * @param winner the address of the other process
   */
  void onNameLost(long nowNanos, PeerAddress winner);

  /**
   * Called when UDP or TCP is blocked between the local member and a peer. While the block lasts,
   * the call is repeated about once per push/pull interval.
   */
  default void onTransportBlocked(long nowNanos, SwimMember member, Transport transport) {}

  /** Called when a push/pull started by the local member finishes. */
  void onPushPullDone(boolean merged);

  /**
   * Called when a new member, or an update that enlarges a known member's tags, is rejected because
   * it would exceed a limit.
   */
  default void onMemberRefused(long nowNanos, String name, PeerAddress address) {}
}
