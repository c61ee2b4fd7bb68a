package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.replication.CatalogMessage.Fragment;
import io.paceline.gossip.replication.CatalogMessage.FragmentAck;
import io.paceline.gossip.swim.Counters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Sends large messages to peers that streams do not reach: in fragments that fit a datagram, a
 * window at a time. The receiver acks each with the first one that it still lacks. That one is sent
 * again when later ones are acked, as TCP does, and the whole window before the next digest.
 */
final class FragmentSender {
  static final int WINDOW = 16;
  private static final int ATTEMPTS_MAX = 5;

  /** This many duplicate acks indicate a loss; fewer indicate reordering. */
  private static final int DUPLICATE_ACKS = 3;

  private static final class Transfer {
    private final CatalogPeer to;
    private final List<Fragment> fragments;
    private final long bytes;
    private int acked;
    private int sent;
    private int duplicateAcks;

    /** After a loss: fragments before this one that are still missing were lost as well. */
    private int recoverUntil;

    private int attempts;

    Transfer(CatalogPeer to, List<Fragment> fragments, long bytes) {
      this.to = to;
      this.fragments = fragments;
      this.bytes = bytes;
    }
  }

  private final CatalogOutbox outbox;
  private final Peers peers;
  private final Counters<CatalogCounter> counters;
  private final RandomGenerator random;
  private final String localName;
  private final int fragmentBytes;
  private final Map<Long, Transfer> running = new LinkedHashMap<>();
  private long bytes;

  FragmentSender(
      ReplicationConfig config,
      CatalogOutbox outbox,
      Peers peers,
      Counters<CatalogCounter> counters,
      RandomGenerator random,
      String localName) {
    this.outbox = outbox;
    this.peers = peers;
    this.counters = counters;
    this.random = random;
    this.localName = localName;
    this.fragmentBytes = config.packetBytesMax() - FragmentCodec.headBytes(localName);
  }

  /** Begins to send a message; beyond the limits it is dropped, and a digest repairs that. */
  void send(CatalogPeer to, Bytes message) {
    if (running.size() >= CatalogLimits.TRANSFERS
        || bytes + message.size() > CatalogLimits.TRANSFER_BYTES) {
      return;
    }
    long id = random.nextLong() >>> 2; // a number of the protocol has 62 bits
    Transfer transfer = new Transfer(to, split(id, message.toByteArray()), message.size());
    running.put(id, transfer);
    bytes += transfer.bytes;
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

  private void sendWindow(Transfer transfer) {
    int end = Math.min(transfer.fragments.size(), transfer.acked + WINDOW);
    for (; transfer.sent < end; transfer.sent++) {
      send(transfer, transfer.sent);
    }
  }

  private void send(Transfer transfer, int index) {
    Bytes body = CatalogCodec.encode(transfer.fragments.get(index));
    counters.increment(CatalogCounter.PACKETS_SENT);
    counters.add(CatalogCounter.BYTES_SENT, body.size());
    outbox.send(transfer.to.address(), body);
  }

  void onAck(CatalogPeer sender, FragmentAck ack) {
    Transfer transfer = running.get(ack.transfer());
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

  private void end(long id, Transfer transfer) {
    running.remove(id);
    bytes -= transfer.bytes;
  }

  /**
   * Before each digest: sends again what was not acked. Gives up after some attempts, and if the
   * peer is dead or has moved: its address may belong to another cluster by now.
   */
  void repeatUnacked() {
    if (running.isEmpty()) {
      return; // the usual case before a digest
    }
    for (Map.Entry<Long, Transfer> entry : List.copyOf(running.entrySet())) {
      Transfer transfer = entry.getValue();
      if (++transfer.attempts > ATTEMPTS_MAX || peers.capableAt(transfer.to.address()) == null) {
        end(entry.getKey(), transfer);
      } else {
        transfer.sent = transfer.acked;
        sendWindow(transfer);
      }
    }
  }
}
