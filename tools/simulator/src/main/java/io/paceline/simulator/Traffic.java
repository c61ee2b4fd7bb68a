package io.paceline.simulator;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.wire.MessageCodec;
import io.paceline.gossip.wire.StreamCodec;
import io.paceline.gossip.wire.WireOptions;
import java.util.List;

/** Counts what all nodes of a simulation send. Not thread-safe. */
public final class Traffic {
  /** A compound packet has a header of this size, and a length of this size for each part. */
  private static final int FRAMING_BYTES = 2;

  private final StreamCodec streams = new StreamCodec(WireOptions.plain().withCompress(false));
  private long packets;
  private long streamMessages;
  private long streamsOpened;
  private long bytes;

  private Traffic() {}

  /** Counts from now on, which slows the simulation down. */
  public static Traffic of(Simulation simulation) {
    Traffic traffic = new Traffic();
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

  void onPacket(List<Message> parts) {
    packets++;
    bytes += parts.size() == 1 ? 0 : FRAMING_BYTES * (1L + parts.size());
    for (Message part : parts) {
      bytes += MessageCodec.encodedBytes(part);
    }
  }

  void onOpened(Message first) {
    streamsOpened++;
    onStream(first);
  }

  void onStream(Message message) {
    streamMessages++;
    bytes += streams.encode(message, false).length;
  }
}
