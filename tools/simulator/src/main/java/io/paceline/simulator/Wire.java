package io.paceline.simulator;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.MessageCodec;
import java.util.List;

/** Carries messages between engines, optionally through the codec. Not thread-safe. */
interface Wire {
  /**
   * memberlist's datagram size limit, which includes labels and encryption but not the checksum.
   */
  int MAX_DATAGRAM_BYTES = 1400;

  /**
   * Transmits one packet.
   *
   * @return the messages as the receiver decodes them
   */
  List<Message> packet(List<Message> parts, boolean checksum);

  /** Transmits one stream message in either direction. */
  Message stream(Message message, boolean byOpener);

  /** Returns the per-datagram encoding overhead in bytes. */
  int overheadBytes();

  /** Returns the encoded size of a message, which the engine uses to fill packets. */
  default int bytes(Message message) {
    return MessageCodec.encodedBytes(message);
  }

  static Wire of(SimulationOptions.WireMode mode, SeededRandom random) {
    return switch (mode) {
      case RECORDS -> new Records();
      case BYTES -> new CodecWire(false, random);
      case ENCRYPTED_BYTES -> new CodecWire(true, random);
    };
  }

  /** Passes messages by reference, which is safe because they are immutable. */
  final class Records implements Wire {
    @Override
    public List<Message> packet(List<Message> parts, boolean checksum) {
      return parts;
    }

    @Override
    public Message stream(Message message, boolean byOpener) {
      return message;
    }

    @Override
    public int overheadBytes() {
      return 0;
    }
  }
}
