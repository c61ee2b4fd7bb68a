package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.replication.CatalogMessage.Fragment;
import io.paceline.gossip.replication.CatalogMessage.FragmentAck;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reassembles fragments; see {@link FragmentSender}. */
final class FragmentReceiver {
  /** Digests without a new fragment, after which a transfer is forgotten. */
  private static final int IDLE_MAX = 5;

  private record Key(String sender, long transfer) {}

  private static final class Transfer {
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    /** Fragments that overtook others: less than a window. */
    private final Map<Integer, Bytes> early = new HashMap<>(); // its order never matters

    private int next;
    private int idle;
  }

  private final CatalogTransmitter transmitter;
  private final String localName;

  /**
   * Completed transfers are kept briefly, without their bytes, because the last ack may be lost.
   */
  private final Map<Key, Transfer> transfers = new LinkedHashMap<>();

  private long bytes;

  FragmentReceiver(CatalogTransmitter transmitter, String localName) {
    this.transmitter = transmitter;
    this.localName = localName;
  }

  /** Takes a fragment; returns the message once it is complete. */
  @Nullable Bytes onFragment(CatalogPeer sender, Fragment fragment) {
    Key key = new Key(sender.name(), fragment.transfer());
    Transfer transfer = transfers.get(key);
    if (transfer == null) {
      if (fragment.index() >= FragmentSender.WINDOW
          || transfers.size() >= CatalogLimits.TRANSFERS) {
        return null;
      }
      transfer = new Transfer();
      transfers.put(key, transfer);
    }
    Bytes message = take(transfer, fragment);
    transmitter.send(sender, new FragmentAck(localName, fragment.transfer(), transfer.next));
    return message;
  }

  private @Nullable Bytes take(Transfer transfer, Fragment fragment) {
    boolean wanted =
        fragment.index() >= transfer.next
            && fragment.index() < transfer.next + FragmentSender.WINDOW
            && !transfer.early.containsKey(fragment.index());
    if (!wanted || bytes + fragment.bytes().size() > CatalogLimits.TRANSFER_BYTES) {
      return null;
    }
    bytes += fragment.bytes().size();
    transfer.idle = 0;
    transfer.early.put(fragment.index(), fragment.bytes());
    Bytes next = transfer.early.remove(transfer.next);
    while (next != null) {
      transfer.received.writeBytes(next.toByteArray());
      transfer.next++;
      next = transfer.early.remove(transfer.next);
    }
    if (transfer.next < fragment.count()) {
      return null;
    }
    Bytes message = Bytes.wrap(transfer.received.toByteArray());
    drop(transfer);
    return message;
  }

  private void drop(Transfer transfer) {
    bytes -= transfer.received.size();
    transfer.early.values().forEach(fragment -> bytes -= fragment.size());
    transfer.received.reset();
    transfer.early.clear();
  }

  /** Drops stalled transfers; runs before each digest. */
  void forgetIdle() {
    for (Iterator<Transfer> it = transfers.values().iterator(); it.hasNext(); ) {
      Transfer transfer = it.next();
      if (++transfer.idle > IDLE_MAX) {
        drop(transfer);
        it.remove();
      }
    }
  }
}
