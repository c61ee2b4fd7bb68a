package io.paceline.gossip.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.PeerAddress;
import org.jspecify.annotations.Nullable;

/** What the Serf layer needs of {@link SwimProtocol}. */
public interface SwimView {
  /** The local member, as advertised. */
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

  /** Whether a push/pull awaits its response, or an unverified member has yet to ack. */
  boolean isJoinPending();

  /** Broadcasts that the local member leaves; it goes on answering probes. Idempotent. */
  void leave(long nowNanos);

  /** Whether the leave broadcast has finished, or there is no peer. */
  boolean isLeaveSpread();

  /**
   * Sends one message of the layer above as a datagram, best effort; over TCP if UDP is blocked.
   */
  void sendUser(PeerAddress to, Bytes body);

  /** Timers on the engine's own queue, for the layer above. */
  DeadlineQueue timers();

  /** Called once, to report whether a process acked a ping by its name. */
  @FunctionalInterface
  interface PingOutcome {
    /**
     * The ping is over.
     *
     * @param acked false if no ack came in time
     */
    void accept(long nowNanos, boolean acked);
  }
}
