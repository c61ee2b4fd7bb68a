package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.PushPullNode;
import java.util.List;
import java.util.Optional;

/** The part of {@link SwimProtocol} that the Serf layer uses. */
public interface SwimView {
  /** Returns the local member, as advertised. */
  SwimMember local();

  /** Starts a push/pull with a peer. */
  void pushPull(long nowNanos, PeerAddress peer, boolean join, PushPullOutcome outcome);

  /**
   * Pings a former member by name at its last known address, over both UDP and TCP. If a different
   * process now has that address, it will not ack, and the ping tells it nothing about other
   * members. No ping is sent if another one for that name is in progress.
   */
  void pingFormer(long nowNanos, String name, PeerAddress address, DeadlineQueue.Action onAck);

  /** Returns whether a push/pull is in progress or a new member is still being verified. */
  boolean isJoinPending();

  /** Broadcasts that the local member is leaving. The member keeps acking probes. Idempotent. */
  void leave(long nowNanos);

  /** Returns whether the leave broadcast has finished or there are no peers to receive it. */
  boolean isLeaveBroadcastDone();

  /**
   * Sends one message from the upper layer as a datagram, best effort. If UDP is blocked, the
   * message is sent over TCP.
   */
  void sendUser(PeerAddress to, Bytes body);

  /** Like {@link #sendUser}, but packs several messages into each datagram. */
  void sendUserBatch(PeerAddress to, List<Bytes> bodies);

  /** Returns the engine's timer queue, which is shared with the upper layer. */
  DeadlineQueue timers();

  /** A callback that is invoked once, when a push/pull finishes. */
  @FunctionalInterface
  interface PushPullOutcome {
    PushPullOutcome IGNORED = (_, _, _) -> {};

    /**
     * Called with the outcome. {@code failure} is empty if the peer's state was merged
     * successfully, and {@code listed} is then its member list.
     */
    void accept(long nowNanos, Optional<StreamFailure> failure, List<PushPullNode> listed);
  }
}
