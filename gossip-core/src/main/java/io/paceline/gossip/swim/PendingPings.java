package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message.Ack;
import io.paceline.gossip.message.Message.IndirectPing;
import io.paceline.gossip.message.Message.Nack;
import io.paceline.gossip.message.Message.Ping;
import io.paceline.gossip.message.PeerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table of all pings that await an ack (memberlist: ackHandlers). It numbers the pings, and
 * hands each ack and nack to the ping that it belongs to. Each user of this table limits its own
 * number of pings.
 */
final class PendingPings {
  /** Receives the acks of one ping. */
  @FunctionalInterface
  interface AckHandler {
    /**
     * Handles an ack.
     *
     * @param from the target, or a member that forwards its ack, or null if the ack came over TCP
     */
    void accept(long nowNanos, @Nullable PeerAddress from, Ack ack);
  }

  private final SwimCore core;
  private final OutgoingStreams streams;
  private final Map<Long, PendingPing> bySeqNo = new HashMap<>();
  private final PeerRoundTrips roundTrips;
  private int lastSeqNo;

  PendingPings(SwimCore core, OutgoingStreams streams) {
    this.core = core;
    this.streams = streams;
    this.roundTrips = new PeerRoundTrips(core, this);
  }

  PeerRoundTrips roundTrips() {
    return roundTrips;
  }

  /** Adds a ping that only a process with this name acks. Nothing is sent yet. */
  PendingPing add(String name, PeerAddress address) {
    return put(freeSeqNo(false), name, address, null, false);
  }

  /**
   * Adds a ping that the process acks only if it also advertises this address. The ping does not
   * count as contact with the sender (rule M3).
   */
  PendingPing addForAddress(String name, PeerAddress address) {
    return put(freeSeqNo(false), name, address, address, false);
  }

  /**
   * Adds a ping like {@link #addForAddress}, but with a random sequence number, so that only its
   * receiver can ack it.
   */
  PendingPing addUnguessable(String name, PeerAddress address) {
    return put(freeSeqNo(true), name, address, address, false);
  }

  /** Adds an unguessable ping whose stream becomes a watch. */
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
      seqNo = Integer.toUnsignedLong(random ? core.random.nextInt() : ++lastSeqNo);
    } while (seqNo == 0 || bySeqNo.containsKey(seqNo));
    return seqNo;
  }

  private PendingPing put(
      long seqNo, String name, PeerAddress to, @Nullable PeerAddress target, boolean watch) {
    Ping message = new Ping(seqNo, name, core.localName, core.localAddress(), target, watch);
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

  /** One ping, with at most one timer and one stream. It stays in the table until {@link #end}. */
  final class PendingPing {
    private final Ping message;
    private final PeerAddress to;

    private AckHandler acked = (now, from, ack) -> {};
    private DeadlineQueue.Action streamEnded = now -> {};
    private DeadlineQueue.@Nullable Timer timer;
    private @Nullable StreamId stream;
    private int nacks;
    private boolean refused;
    private boolean ended;

    private PendingPing(Ping message, PeerAddress to) {
      this.message = message;
      this.to = to;
    }

    Ping message() {
      return message;
    }

    /** Returns the request that asks a peer to send this ping on behalf of the local member. */
    IndirectPing indirect(boolean nack) {
      return new IndirectPing(
          message.seqNo(), to, message.node(), nack, core.localName, core.localAddress());
    }

    int nacks() {
      return nacks;
    }

    /** Returns whether the host has refused the last connection. */
    boolean wasRefused() {
      return refused;
    }

    void whenAcked(AckHandler handler) {
      acked = handler;
    }

    void whenStreamEnded(DeadlineQueue.Action handler) {
      streamEnded = handler;
    }

    /** Replaces the timer. */
    void timeoutAt(long atNanos, DeadlineQueue.Action action) {
      cancelTimer();
      timer = core.timers.at(atNanos, action);
    }

    /** Sends the ping over UDP without broadcasts, because another cluster may own the address. */
    void sendUdp() {
      core.out.packet(to, List.of(message), false);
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
      refused = failure.reason() == CloseReason.REFUSED;
      streamEnded.run(nowNanos);
    }

    /** Keeps the stream open until {@link #end}. */
    void keepStream() {
      if (stream != null) {
        core.out.keepStream(stream);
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
