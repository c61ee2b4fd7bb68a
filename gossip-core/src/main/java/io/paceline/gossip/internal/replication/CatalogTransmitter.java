package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.swim.Counters;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * Sends messages to catalog-capable members and updates the traffic counters. Messages too large
 * for a datagram are sent on a stream.
 */
final class CatalogTransmitter {
  private final CatalogOutbox outbox;
  private final Counters<CatalogCounter> counters;

  CatalogTransmitter(CatalogOutbox outbox, Counters<CatalogCounter> counters) {
    this.outbox = outbox;
    this.counters = counters;
  }

  void send(CatalogPeer to, CatalogMessage message) {
    send(to, CatalogCodec.encode(message));
  }

  void send(CatalogPeer to, Bytes body) {
    if (body.size() <= CatalogLimits.PACKET_BYTES) {
      counters.increment(CatalogCounter.PACKETS_SENT);
      counters.add(CatalogCounter.BYTES_SENT, body.size());
      outbox.send(to.address(), body);
    } else {
      outbox.sendReliable(to.address(), countedForStream(body));
    }
  }

  /**
   * Sends blocks to the given members, using a stream if the blocks don't fit in a few datagrams.
   *
   * @return the number of bytes sent
   */
  long send(List<CatalogPeer> to, List<LogBlock> blocks, boolean broadcast) {
    int bodyBytes =
        fitInDatagrams(blocks) ? CatalogLimits.PACKET_BYTES : CatalogLimits.STREAM_BYTES;
    long bytes = 0;
    for (Bytes body : BlockPacker.pack(blocks, broadcast, bodyBytes)) {
      for (CatalogPeer peer : to) {
        send(peer, body);
        bytes += body.size();
      }
    }
    return bytes;
  }

  /** Sends a request and reads its response using {@link CatalogOutbox#exchange}. */
  void exchange(CatalogPeer to, CatalogMessage request, ObjLongConsumer<Bytes> response) {
    outbox.exchange(to.address(), countedForStream(CatalogCodec.encode(request)), response);
  }

  /**
   * Updates the traffic counters for a body that is about to be sent on a stream. Returns the same
   * body.
   */
  Bytes countedForStream(Bytes body) {
    counters.increment(CatalogCounter.STREAMS_SENT);
    counters.add(CatalogCounter.BYTES_SENT, body.size());
    return body;
  }

  boolean fitInDatagrams(List<LogBlock> blocks) {
    long bytes = blocks.stream().mapToLong(BlockPacker::bytes).sum();
    return bytes <= (long) CatalogLimits.PACKETS_PER_RESPONSE * CatalogLimits.PACKET_BYTES;
  }
}
