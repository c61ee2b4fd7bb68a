package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.swim.Counters;
import java.util.List;

/**
 * Sends messages to capable members, and counts them. A message that does not fit in a datagram
 * goes on a stream.
 */
final class CatalogTransmitter {
  private final ReplicationConfig config;
  private final CatalogOutbox outbox;
  private final Counters<CatalogCounter> counters;

  CatalogTransmitter(
      ReplicationConfig config, CatalogOutbox outbox, Counters<CatalogCounter> counters) {
    this.config = config;
    this.outbox = outbox;
    this.counters = counters;
  }

  void send(CatalogPeer to, CatalogMessage message) {
    send(to, CatalogCodec.encode(message));
  }

  void send(CatalogPeer to, Bytes body) {
    boolean fits = body.size() <= config.packetBytesMax();
    counters.add(CatalogCounter.BYTES_SENT, body.size());
    if (fits) {
      counters.increment(CatalogCounter.PACKETS_SENT);
      outbox.send(to.address(), body);
    } else {
      counters.increment(CatalogCounter.STREAMS_SENT);
      outbox.sendReliable(to.address(), body);
    }
  }

  /**
   * Sends blocks to the given members, in a few datagrams or else on a stream.
   *
   * @return bytes sent
   */
  long send(List<CatalogPeer> to, List<LogBlock> blocks, boolean broadcast) {
    long bytes = 0;
    for (Bytes body : BlockPacker.pack(blocks, broadcast, bodyBytes(blocks))) {
      for (CatalogPeer peer : to) {
        send(peer, body);
        bytes += body.size();
      }
    }
    return bytes;
  }

  private int bodyBytes(List<LogBlock> blocks) {
    long bytes = 0;
    for (LogBlock block : blocks) {
      bytes += BlockPacker.bytes(block);
    }
    boolean few = bytes <= (long) CatalogLimits.PACKETS_PER_ANSWER * config.packetBytesMax();
    return few ? config.packetBytesMax() : CatalogLimits.STREAM_BYTES;
  }
}
