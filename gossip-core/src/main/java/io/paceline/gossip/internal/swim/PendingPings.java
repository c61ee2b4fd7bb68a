package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.IndirectPing;
import io.paceline.gossip.internal.message.Message.Nack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks all pings that are waiting for an ack (memberlist: ackHandlers). Assigns sequence numbers
 * and routes each ack and nack to the matching ping. Callers are responsible for limiting how many
 * pings they add.
 */
final class PendingPings {
  /** Receives the acks for a ping. */
  @FunctionalInterface
  interface AckHandler {
    /**
     * Handles an ack.
     *
     * @param from the address of the target or of the member that relayed the ack; null if the ack
     *     arrived over TCP
     */
    void accept(long nowNanos, @Nullable PeerAddress from, Ack ack);
  }

  private final SwimContext context;
  private final OutgoingStreams streams;
  private final Map<Long, PendingPing> bySeqNo = new HashMap<>();
  private final PeerRoundTrips roundTrips;
  private int lastSeqNo;

  PendingPings(SwimContext context, OutgoingStreams streams) {
    this.context = context;
    this.streams = streams;
    this.roundTrips = new PeerRoundTrips(context, this);
  }

  PeerRoundTrips roundTrips() {
    return roundTrips;
  }

  /** Registers a ping without sending it. Only a process with the given name will ack it. */
  PendingPing add(String name, PeerAddress address) {
    return put(freeSeqNo(false), name, address, null, false);
  }

  /**
   * Registers a ping that is acked only if both the receiver's name and its advertised address
   * match. Unlike a probe, it does not move us to the back of the receiver's probe order (rule M3).
   */
  PendingPing addForAddress(String name, PeerAddress address) {
    return put(freeSeqNo(false), name, address, address, false);
  }

  /**
   * Like {@link #addForAddress}, but uses a random sequence number so that a third party cannot
   * forge the ack.
   */
  PendingPing addUnguessable(String name, PeerAddress address) {
    return put(freeSeqNo(true), name, address, address, false);
  }

  /** Registers a ping with a random sequence number that opens a crash watch on its stream. */
  PendingPing addWatch(String name, PeerAddress address) {
    return put(freeSeqNo(true), name, address, address, true);
  }

  /**
   * Returns an unused, unsigned 32-bit sequence number. It is never 0, because an ack without a
   * sequence number is decoded as 0.
   */
  private long freeSeqNo(boolean random) {
    long seqNo;
    do {
      seqNo = Integer.toUnsignedLong(random ? context.random.nextInt() : ++lastSeqNo);
    } while (seqNo == 0 || bySeqNo.containsKey(seqNo));
    return seqNo;
  }

  private PendingPing put(
      long seqNo, String name, PeerAddress to, @Nullable PeerAddress target, boolean watch) {
    Ping message = new Ping(seqNo, name, context.localName, context.localAddress(), target, watch);
    PendingPing ping = new PendingPing(message, to);
    bySeqNo.put(seqNo, ping);
    return ping;
  }

  void onAck(long nowNanos, PeerAddress from, Ack ack) {
    PendingPing ping = bySeqNo.get(ack.seqNo());
    if (ping != null) {
      ping.acked.accept(nowNanos, from, ack);
    }
  }

  void onNack(Nack nack) {
    PendingPing ping = bySeqNo.get(nack.seqNo());
    if (ping != null) {
      ping.nacks++;
    }
  }

  /**
   * A pending ping, with at most one timer and one stream. It remains registered until {@link #end}
   * is called.
   */
  final class PendingPing {
    private final Ping message;
    private final PeerAddress to;

    private AckHandler acked = (_, _, _) -> {};
    private DeadlineQueue.Action streamEnded = _ -> {};
    private DeadlineQueue.@Nullable Timer timer;
    private @Nullable StreamId stream;
    private int nacks;
    private boolean lackedSocket;
    private boolean ended;

    private PendingPing(Ping message, PeerAddress to) {
      this.message = message;
      this.to = to;
    }

    Ping message() {
      return message;
    }

    /** Returns a message asking a peer to send this ping on the local member's behalf. */
    IndirectPing indirect(boolean nack) {
      return new IndirectPing(
          message.seqNo(), to, message.node(), nack, context.localName, context.localAddress());
    }

    int nacks() {
      return nacks;
    }

    void whenAcked(AckHandler handler) {
      acked = handler;
    }

    void whenStreamEnded(DeadlineQueue.Action handler) {
      streamEnded = handler;
    }

    /**
     * Like {@link #runAt}, but postponed while our timers are running late, because the ack may
     * then be here but unread (rule M5).
     */
    void timeoutAt(long atNanos, DeadlineQueue.Action action) {
      runAt(atNanos, now -> onTimeout(now, atNanos, action));
    }

    private void onTimeout(long nowNanos, long dueNanos, DeadlineQueue.Action action) {
      long waitNanos = context.lag.postponementNanos(nowNanos, dueNanos);
      if (waitNanos > 0) {
        runAt(nowNanos + waitNanos, now -> onTimeout(now, dueNanos, action));
      } else {
        action.run(nowNanos);
      }
    }

    /** Schedules an action, canceling any previous one. */
    void runAt(long atNanos, DeadlineQueue.Action action) {
      cancelTimer();
      timer = context.timers.at(atNanos, action);
    }

    /**
     * Sends the ping over UDP. No broadcasts are piggybacked, because the address may belong to
     * another cluster.
     */
    void sendUdp() {
      context.out.packet(to, List.of(message), false);
    }

    /** Sends the ping over TCP, unless a stream is already open or the ping has ended. */
    void sendTcp() {
      if (stream == null && !ended) {
        stream = streams.request(to, message, Ack.class, this::onTcpAck, this::onStreamEnded);
      }
    }

    private void onTcpAck(Ack ack, long nowNanos) {
      if (ack.seqNo() == message.seqNo()) {
        acked.accept(nowNanos, null, ack);
      }
    }

    private void onStreamEnded(StreamFailure failure, long nowNanos) {
      stream = null;
      lackedSocket |= failure.reason() == CloseReason.NO_SOCKET;
      streamEnded.run(nowNanos);
    }

    /** Returns whether a TCP ping was not sent because this process could not open a socket. */
    boolean lackedSocket() {
      return lackedSocket;
    }

    /** Keeps the stream open until {@link #end}. */
    void keepStream() {
      if (stream != null) {
        context.out.keepStream(stream);
      }
    }

    /** Cancels the timer and closes the stream; later acks are ignored. */
    void end() {
      ended = true;
      bySeqNo.remove(message.seqNo());
      cancelTimer();
      if (stream != null) {
        streams.close(stream);
      }
    }

    private void cancelTimer() {
      if (timer != null) {
        timer.cancel();
      }
    }
  }
}
