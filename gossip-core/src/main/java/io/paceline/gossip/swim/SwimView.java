package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;
import org.jspecify.annotations.Nullable;

/** The part of {@link SwimProtocol} that the Serf layer uses. */
public interface SwimView {
  /** Returns the local member, as advertised. */
  SwimMember local();

  @Nullable SwimMember member(String name);

  /** Starts a push/pull with a peer; {@link SwimDelegate#onPushPullDone} reports the outcome. */
  void pushPull(long nowNanos, PeerAddress peer, boolean join);

  /**
   * Pings a former member by its name at its last address, over UDP and TCP. The ping names no
   * other member, and another process that has the address by now does not ack it.
   *
   * @return false if nothing was done, because another ping of that name is under way
   */
  boolean pingFormer(long nowNanos, String name, PeerAddress address, PingOutcome outcome);

  /** Returns whether a push/pull awaits its response, or an unverified member has yet to ack. */
  boolean isJoinPending();

  /** Broadcasts that the local member leaves. It keeps acking probes. Idempotent. */
  void leave(long nowNanos);

  /** Returns whether the leave broadcast has finished, or there is no peer. */
  boolean isLeaveSpread();

  /**
   * Sends one message of the layer above as a datagram, best effort; over TCP if UDP is blocked.
   */
  void sendUser(PeerAddress to, Bytes body);

  /** Returns the engine's timer queue, which the layer above shares. */
  DeadlineQueue timers();

  /** Called once, to report whether a process acked a ping by its name. */
  @FunctionalInterface
  interface PingOutcome {
    /**
     * Called when the ping has ended.
     *
     * @param acked whether an ack arrived in time
     */
    void accept(long nowNanos, boolean acked);
  }
}
