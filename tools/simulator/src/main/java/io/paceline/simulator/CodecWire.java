package io.paceline.simulator;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.Keyring;
import io.paceline.gossip.internal.wire.NonceSource;
import io.paceline.gossip.internal.wire.PacketCodec;
import io.paceline.gossip.internal.wire.StreamCodec;
import io.paceline.gossip.internal.wire.StreamDecoder;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireOptions;
import java.util.Arrays;
import java.util.List;

/**
 * Passes each message through the codec, verifying that it round-trips unchanged and that datagrams
 * stay within the size limit. Stream data is fed to the decoder in fragments.
 */
final class CodecWire implements Wire {
  private static final int CHECKSUM_BYTES = 5;
  private static final int MAX_PIECES = 4;

  private final SeededRandom random;
  private final PacketCodec packets;
  private final StreamCodec streams;

  CodecWire(boolean encrypted, SeededRandom random) {
    this.random = random;
    WireOptions options = WireOptions.plain();
    if (encrypted) {
      byte[] key = new byte[32];
      random.nextBytes(key);
      options = options.withKeyring(Keyring.of(List.of(Bytes.wrap(key))));
    }
    NonceSource nonces = random::nextBytes;
    this.packets = new PacketCodec(options, nonces);
    this.streams = new StreamCodec(options, nonces);
  }

  @Override
  public List<Message> packet(List<Message> parts, boolean checksum) {
    byte[] bytes = packets.encode(parts, checksum);
    if (bytes.length > MAX_DATAGRAM_BYTES + (checksum ? CHECKSUM_BYTES : 0)) {
      throw new InvariantViolation("a datagram has " + bytes.length + " bytes: " + parts);
    }
    try {
      List<Message> read = packets.decode(bytes, CodecWire::refuse);
      requireEqual(parts, read);
      return read;
    } catch (WireFormatException e) {
      throw new InvariantViolation("the codec cannot read what it wrote: " + parts, e);
    }
  }

  @Override
  public Message stream(Message message, boolean byOpener) {
    byte[] bytes = streams.encode(message, byOpener);
    StreamDecoder decoder = streams.decoder(byOpener, CodecWire::refuse);
    try {
      for (int from = 0; from < bytes.length; ) {
        int to = Math.min(bytes.length, from + 1 + bytes.length / (1 + random.nextInt(MAX_PIECES)));
        Message read = decoder.feed(Arrays.copyOfRange(bytes, from, to));
        if (read != null) {
          requireEqual(message, read);
          return read;
        }
        from = to;
      }
      throw new InvariantViolation("a complete stream does not decode to a message: " + message);
    } catch (WireFormatException e) {
      throw new InvariantViolation("the codec cannot read what it wrote: " + message, e);
    }
  }

  @Override
  public int overheadBytes() {
    return packets.overheadBytes();
  }

  private static void requireEqual(Object written, Object read) {
    if (!written.equals(read)) {
      throw new InvariantViolation("wrote " + written + ", read " + read);
    }
  }

  private static void refuse(WireFormatException problem) {
    throw new InvariantViolation("the codec cannot read a part of what it wrote", problem);
  }
}
