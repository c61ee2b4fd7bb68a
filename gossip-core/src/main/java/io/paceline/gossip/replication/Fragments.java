package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.common.memory.FairBudget;
import io.paceline.common.memory.HeapBudget;
import io.paceline.common.memory.HeapShare;
import io.paceline.gossip.replication.CatalogMessage.Fragment;
import io.paceline.gossip.replication.CatalogMessage.FragmentAck;
import io.paceline.gossip.swim.Counters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries large messages to and from peers that streams do not reach: in fragments that fit a
 * datagram, a window at a time. The receiver acks each with the first one that it still lacks. As
 * in TCP, duplicate acks cause the retransmission of that fragment. The whole window is
 * retransmitted before the next digest.
 */
final class Fragments {
  private static final int WINDOW = 16;
  private static final int ATTEMPTS_MAX = 5;

  /** This many duplicate acks indicate a loss; fewer indicate reordering. */
  private static final int DUPLICATE_ACKS = 3;

  /** How many digests may pass without a new fragment before a transfer is dropped. */
  private static final int IDLE_MAX = 5;

  private static final class Outgoing {
    private final CatalogPeer to;
    private final List<Fragment> fragments;
    private final long bytes;
    private int acked;
    private int sent;
    private int duplicateAcks;

    /**
     * How many fragments had been sent when a loss was last detected. Those that are still missing
     * count as lost too.
     */
    private int recoverUntil;

    private int attempts;

    Outgoing(CatalogPeer to, List<Fragment> fragments, long bytes) {
      this.to = to;
      this.fragments = fragments;
      this.bytes = bytes;
    }
  }

  private final CatalogOutbox outbox;
  private final PeerTable peers;
  private final Counters<CatalogCounter> counters;
  private final RandomGenerator random;
  private final String localName;
  private final int fragmentBytes;
  private final Map<Long, Outgoing> sending = new LinkedHashMap<>();

  /** The memory of incoming and outgoing transfers, by peer. */
  private final FairBudget<String> memory;

  /**
   * Completed transfers are kept briefly, without their bytes, because the last ack may be lost.
   */
  private final Map<Key, Incoming> receiving = new LinkedHashMap<>();

  Fragments(
      ReplicationConfig config,
      CatalogOutbox outbox,
      PeerTable peers,
      Counters<CatalogCounter> counters,
      RandomGenerator random,
      String localName,
      HeapBudget heap) {
    long bytesMax = HeapShare.FRAGMENTS.bytesUpTo(4L * CatalogLimits.TRANSFER_BYTES);
    this.memory = new FairBudget<>(heap.open(HeapShare.FRAGMENTS, bytesMax));
    this.outbox = outbox;
    this.peers = peers;
    this.counters = counters;
    this.random = random;
    this.localName = localName;
    this.fragmentBytes = config.packetBytesMax() - CatalogCodec.fragmentHeadBytes(localName);
  }

  // ---- sending ----

  /** Begins to send a message; beyond the limits it is dropped, and a digest repairs that. */
  void send(CatalogPeer to, Bytes message) {
    if (sending.size() >= CatalogLimits.TRANSFERS
        || message.size() > CatalogLimits.TRANSFER_BYTES
        || !memory.take(to.name(), message.size())) {
      counters.increment(CatalogCounter.TRANSFERS_DROPPED);
      outbox.limitReached(
          to, "too many large messages are being sent by UDP; dropping one until the next digest");
      return;
    }
    long id = random.nextLong() >>> 2; // a number of the protocol has 62 bits
    Outgoing transfer = new Outgoing(to, split(id, message.toByteArray()), message.size());
    sending.put(id, transfer);

    sendWindow(transfer);
  }

  private List<Fragment> split(long id, byte[] message) {
    int count = (message.length + fragmentBytes - 1) / fragmentBytes;
    List<Fragment> fragments = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int end = Math.min(message.length, (i + 1) * fragmentBytes);
      Bytes piece = Bytes.wrap(Arrays.copyOfRange(message, i * fragmentBytes, end));
      fragments.add(new Fragment(localName, id, i, count, piece));
    }
    return fragments;
  }

  private void sendWindow(Outgoing transfer) {
    int end = Math.min(transfer.fragments.size(), transfer.acked + WINDOW);
    for (; transfer.sent < end; transfer.sent++) {
      send(transfer, transfer.sent);
    }
  }

  private void send(Outgoing transfer, int index) {
    sendPacket(transfer.to, transfer.fragments.get(index));
  }

  private void sendPacket(CatalogPeer to, CatalogMessage message) {
    Bytes body = CatalogCodec.encode(message);
    counters.increment(CatalogCounter.PACKETS_SENT);
    counters.add(CatalogCounter.BYTES_SENT, body.size());
    outbox.send(to.address(), body);
  }

  void onAck(CatalogPeer sender, FragmentAck ack) {
    Outgoing transfer = sending.get(ack.transfer());
    if (transfer == null || !transfer.to.name().equals(sender.name())) {
      return;
    }
    if (ack.next() >= transfer.fragments.size()) {
      end(ack.transfer(), transfer);
    } else if (ack.next() > transfer.acked) {
      transfer.acked = ack.next();
      transfer.sent = Math.max(transfer.sent, transfer.acked);
      transfer.duplicateAcks = 0;
      transfer.attempts = 0;
      if (transfer.acked < transfer.recoverUntil) {
        send(transfer, transfer.acked);
      }
      sendWindow(transfer);
    } else if (ack.next() == transfer.acked && ++transfer.duplicateAcks % DUPLICATE_ACKS == 0) {
      transfer.recoverUntil = transfer.sent;
      send(transfer, transfer.acked);
    }
  }

  private void end(long id, Outgoing transfer) {
    sending.remove(id);
    memory.release(transfer.to.name(), transfer.bytes);
  }

  /**
   * Retransmits the unacknowledged fragments; runs before each digest. Gives up after a few
   * attempts, or if the peer is dead or has moved: its address may belong to another cluster by
   * now.
   */
  void repeatUnacked() {
    if (sending.isEmpty()) {
      return; // the usual case before a digest
    }
    for (Map.Entry<Long, Outgoing> entry : List.copyOf(sending.entrySet())) {
      Outgoing transfer = entry.getValue();
      if (++transfer.attempts > ATTEMPTS_MAX || peers.capableAt(transfer.to.address()) == null) {
        end(entry.getKey(), transfer);
      } else {
        transfer.sent = transfer.acked;
        sendWindow(transfer);
      }
    }
  }

  // ---- receiving ----

  private record Key(String sender, long transfer) {}

  private static final class Incoming {
    private final CatalogPeer from;
    private List<Bytes> received = new ArrayList<>();

    /** The fragments that arrived out of order. They are fewer than one window. */
    private final Map<Integer, Bytes> early = new HashMap<>(); // its order never matters

    private int next;
    private int idle;
    private long heapBytes;

    Incoming(CatalogPeer from) {
      this.from = from;
    }
  }

  /** Takes a fragment; returns the message once it is complete. */
  @Nullable Bytes onFragment(CatalogPeer sender, Fragment fragment) {
    Key key = new Key(sender.name(), fragment.transfer());
    Incoming transfer = receiving.get(key);
    if (transfer == null) {
      if (fragment.index() >= WINDOW || receiving.size() >= CatalogLimits.TRANSFERS) {
        return null;
      }
      transfer = new Incoming(sender);
      receiving.put(key, transfer);
    }
    Bytes message = take(transfer, fragment);
    sendPacket(sender, new FragmentAck(localName, fragment.transfer(), transfer.next));
    return message;
  }

  private @Nullable Bytes take(Incoming transfer, Fragment fragment) {
    boolean wanted =
        fragment.index() >= transfer.next
            && fragment.index() < transfer.next + WINDOW
            && !transfer.early.containsKey(fragment.index());
    if (!wanted) {
      return null;
    }
    long heapBytes = HeapSize.of(fragment.bytes()) + Long.BYTES;
    if (!memory.take(transfer.from.name(), heapBytes)) {
      counters.increment(CatalogCounter.TRANSFERS_DROPPED);
      outbox.limitReached(transfer.from, "too little memory for a transfer in fragments");
      return null;
    }
    transfer.heapBytes += heapBytes;
    transfer.idle = 0;
    transfer.early.put(fragment.index(), fragment.bytes());
    Bytes next = transfer.early.remove(transfer.next);
    while (next != null) {
      transfer.received.add(next);
      transfer.next++;
      next = transfer.early.remove(transfer.next);
    }
    if (transfer.next < fragment.count()) {
      return null;
    }
    ByteBuffer message =
        ByteBuffer.allocate(transfer.received.stream().mapToInt(Bytes::size).sum());
    transfer.received.forEach(piece -> message.put(piece.asByteBuffer()));
    drop(transfer);
    return Bytes.wrap(message.array());
  }

  private void drop(Incoming transfer) {
    memory.release(transfer.from.name(), transfer.heapBytes);
    transfer.heapBytes = 0;
    transfer.received = new ArrayList<>();
    transfer.early.clear();
  }

  /** Drops stalled transfers; runs before each digest. */
  void forgetIdle() {
    for (Iterator<Incoming> it = receiving.values().iterator(); it.hasNext(); ) {
      Incoming transfer = it.next();
      if (++transfer.idle > IDLE_MAX) {
        drop(transfer);
        it.remove();
      }
    }
  }
}
