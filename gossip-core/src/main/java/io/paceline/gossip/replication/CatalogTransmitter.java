package io.paceline.gossip.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.swim.Counters;
import java.util.List;

/**
 * Sends to capable members: by datagram what fits, the rest by stream, or in fragments where
 * streams are blocked. Counts what it sends.
 */
final class CatalogTransmitter {
  private final ReplicationConfig config;
  private final CatalogOutbox outbox;
  private final Counters<CatalogCounter> counters;
  private final Fragments fragments;

  CatalogTransmitter(
      ReplicationConfig config,
      CatalogOutbox outbox,
      Counters<CatalogCounter> counters,
      Fragments fragments) {
    this.config = config;
    this.outbox = outbox;
    this.counters = counters;
    this.fragments = fragments;
  }

  void send(CatalogPeer to, CatalogMessage message) {
    send(to, CatalogCodec.encode(message));
  }

  void send(CatalogPeer to, Bytes body) {
    boolean fits = body.size() <= config.packetBytesMax();
    if (!fits && outbox.isTcpBlocked(to.address())) {
      fragments.send(to, body);
      return;
    }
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
   * Sends blocks to each of some members: a few datagrams, or by stream if that is not enough.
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
