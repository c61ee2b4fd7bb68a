package io.paceline.gossip.internal.transport;

import io.paceline.gossip.internal.message.MessageType;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts messages, datagrams and bytes in one direction. Thread-safe. */
public final class TrafficCounters {
  private final AtomicLongArray messages = new AtomicLongArray(MessageType.values().length);
  private final LongAdder packets = new LongAdder();
  private final LongAdder packetBytes = new LongAdder();
  private final LongAdder streamBytes = new LongAdder();

  /** The counters for received and sent traffic. */
  public record Totals(TrafficCounters received, TrafficCounters sent) {}

  TrafficCounters() {}

  void packet(int size) {
    packets.increment();
    packetBytes.add(size);
  }

  void stream(int size) {
    streamBytes.add(size);
  }

  void message(MessageType type) {
    messages.incrementAndGet(type.ordinal());
  }

  /** Returns the number of messages of the given type, across both packets and streams. */
  public long messages(MessageType type) {
    return messages.get(type.ordinal());
  }

  public long packets() {
    return packets.sum();
  }

  /** Returns the total size of all datagrams in bytes, excluding the UDP and IP headers. */
  public long packetBytes() {
    return packetBytes.sum();
  }

  /** Returns the number of bytes transferred on all streams, excluding the TCP and IP headers. */
  public long streamBytes() {
    return streamBytes.sum();
  }
}
