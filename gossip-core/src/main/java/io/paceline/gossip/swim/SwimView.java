package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** The part of {@link SwimProtocol} that the Serf layer uses. */
public interface SwimView {
  /** Returns the local member, as advertised. */
  SwimMember local();

  /** Starts a push/pull with a peer. */
  void pushPull(long nowNanos, PeerAddress peer, boolean join, PushPullOutcome outcome);

  /**
   * Pings a former member by its name at its last address, over UDP and TCP. The ping names no
   * other member, and another process that has the address by now does not ack it.
   *
   * @return false if no ping was sent because another ping for that name is in progress
   */
  boolean pingFormer(
      long nowNanos, String name, PeerAddress address, ObjLongConsumer<PingResult> outcome);

  /** Returns whether a push/pull awaits its response, or an unverified member has yet to ack. */
  boolean isJoinPending();

  /** Broadcasts that the local member is leaving. The member keeps acking probes. Idempotent. */
  void leave(long nowNanos);

  /** Returns whether the leave broadcast has finished, or there is no peer. */
  boolean isLeaveSpread();

  /**
   * Sends one message from the upper layer as a datagram, best effort. If UDP is blocked, the
   * message is sent over TCP.
   */
  void sendUser(PeerAddress to, Bytes body);

  /** Returns the engine's timer queue, which the layer above shares. */
  DeadlineQueue timers();

  /** Receives the outcome of a push/pull, once. */
  @FunctionalInterface
  interface PushPullOutcome {
    PushPullOutcome IGNORED = (nowNanos, failure) -> {};

    /** Receives the outcome. The failure is empty if the peer's state was merged. */
    void accept(long nowNanos, Optional<StreamFailure> failure);
  }
}
