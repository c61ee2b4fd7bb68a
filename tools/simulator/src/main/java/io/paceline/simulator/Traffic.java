package io.paceline.simulator;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.wire.MessageCodec;
import io.paceline.gossip.wire.StreamCodec;
import io.paceline.gossip.wire.WireOptions;
import java.util.List;
import java.util.function.Predicate;

/** Counts what the nodes of a simulation send. Not thread-safe. */
public final class Traffic {
  /** A compound packet has a header of this size, and a length of this size for each part. */
  private static final int FRAMING_BYTES = 2;

  private final StreamCodec streams = new StreamCodec(WireOptions.plain().withCompress(false));
  private final Predicate<VirtualNode> senders;
  private long packets;
  private long streamMessages;
  private long streamsOpened;
  private long bytes;

  private Traffic(Predicate<VirtualNode> senders) {
    this.senders = senders;
  }

  /** Counts from now on, which slows the simulation down. */
  public static Traffic of(Simulation simulation) {
    return of(simulation, node -> true);
  }

  /** Counts only what some nodes send. */
  public static Traffic of(Simulation simulation, Predicate<VirtualNode> senders) {
    Traffic traffic = new Traffic(senders);
    simulation.network().meters().add(traffic);
    return traffic;
  }

  /** Datagrams, including lost ones. */
  public long packets() {
    return packets;
  }

  /** Connections, including those that failed. */
  public long streamsOpened() {
    return streamsOpened;
  }

  /** Requests and replies on streams. */
  public long streamMessages() {
    return streamMessages;
  }

  /**
   * The size of both, without compression, checksums, encryption and the headers of IP, UDP and
   * TCP.
   */
  public long bytes() {
    return bytes;
  }

  void onPacket(VirtualNode from, List<Message> parts) {
    if (!senders.test(from)) {
      return;
    }
    packets++;
    bytes += parts.size() == 1 ? 0 : FRAMING_BYTES * (1L + parts.size());
    for (Message part : parts) {
      bytes += MessageCodec.encodedBytes(part);
    }
  }

  void onOpened(VirtualNode from, Message first) {
    streamsOpened += senders.test(from) ? 1 : 0;
    onStream(from, first);
  }

  void onStream(VirtualNode from, Message message) {
    if (!senders.test(from)) {
      return;
    }
    streamMessages++;
    bytes += streams.encode(message, false).length;
  }
}
