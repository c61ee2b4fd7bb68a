package io.paceline.simulator;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.MessageCodec;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.WireOptions;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts the packets, streams and bytes sent by simulated nodes. Not thread-safe. */
public final class Traffic {
  /** The size of a compound packet's header, and of each part's length prefix. */
  private static final int FRAMING_BYTES = 2;

  private final StreamCodec streams;
  private final @Nullable PacketCodec compressor;
  private final Predicate<VirtualNode> senders;
  private long packets;
  private long streamMessages;
  private long streamsOpened;
  private long bytes;

  private Traffic(Predicate<VirtualNode> senders, boolean compressed) {
    this.streams = new StreamCodec(WireOptions.plain().withCompress(compressed));
    this.compressor = compressed ? new PacketCodec(WireOptions.plain()) : null;
    this.senders = senders;
  }

  /** Starts counting uncompressed traffic. Counting slows the simulation down. */
  public static Traffic of(Simulation simulation) {
    return of(simulation, node -> true);
  }

  /** Starts counting uncompressed traffic from the nodes that match {@code senders}. */
  public static Traffic of(Simulation simulation, Predicate<VirtualNode> senders) {
    return attach(simulation, new Traffic(senders, false));
  }

  /**
   * Starts counting traffic, measuring sizes after the default compression. This is much slower
   * than counting uncompressed bytes.
   */
  public static Traffic compressed(Simulation simulation, Predicate<VirtualNode> senders) {
    return attach(simulation, new Traffic(senders, true));
  }

  private static Traffic attach(Simulation simulation, Traffic traffic) {
    simulation.network().meters().add(traffic);
    return traffic;
  }

  /** Returns the number of datagrams sent, including lost ones. */
  public long packets() {
    return packets;
  }

  /** Returns the number of connection attempts, including failed ones. */
  public long streamsOpened() {
    return streamsOpened;
  }

  /** Returns the number of requests and replies sent on streams. */
  public long streamMessages() {
    return streamMessages;
  }

  /** Returns the total bytes sent, excluding checksums, encryption and IP, UDP and TCP headers. */
  public long bytes() {
    return bytes;
  }

  void onPacket(VirtualNode from, List<Message> parts) {
    if (!senders.test(from)) {
      return;
    }
    packets++;
    if (compressor != null) {
      bytes += compressor.encode(parts, false).length;
      return;
    }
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
