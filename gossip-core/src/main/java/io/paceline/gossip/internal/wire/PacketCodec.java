package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes datagrams. From the inside out, the layers are messages, compound,
 * compression, checksum, encryption and label. Not thread-safe, because it reuses scratch buffers.
 *
 * <pre>[label] [sealed block of] [0c crc] [09 compressed] [07 compound of] messages</pre>
 */
public final class PacketCodec {
  private final WireOptions options;
  private final Label label;
  private final SealedBlock sealedBlock;
  private final Compression compression = new Compression();

  private final MsgpackWriter plain = new MsgpackWriter(2_048);
  private final MsgpackWriter wrapped = new MsgpackWriter(2_048);

  public PacketCodec(WireOptions options) {
    this(options, NonceSource.secure());
  }

  public PacketCodec(WireOptions options, NonceSource nonces) {
    this(options, new SealedBlock(nonces));
  }

  PacketCodec(WireOptions options, SealedBlock sealedBlock) {
    this.options = options;
    this.label = Label.of(options.label());
    this.sealedBlock = sealedBlock;
  }

  /**
   * Returns the per-datagram overhead of the label and encryption, in bytes. This excludes the
   * optional five-byte checksum.
   */
  public int overheadBytes() {
    int sealing = options.sealingKeys() == null ? 0 : SealedBlock.OVERHEAD_BYTES;
    return label.headerBytes() + sealing;
  }

  /**
   * Encodes the messages into one datagram, in order.
   *
   * @param parts one or more messages; multiple messages are sent as a compound message
   * @param checksum whether to add a CRC, which not all receivers support
   * @throws IllegalArgumentException if there are no parts, if the number or size of the parts
   *     exceeds the compound message limits, or if a part can only be sent on a stream
   */
  public byte[] encode(List<Message> parts, boolean checksum) {
    plain.reset();
    switch (parts.size()) {
      case 0 -> throw new IllegalArgumentException("a packet must have at least one part");
      case 1 -> MessageCodec.write(plain, parts.getFirst());
      default -> CompoundCodec.write(plain, parts);
    }
    return seal(checksum(compress(plain), checksum));
  }

  /**
   * Compresses the message. Returns the original if compression is disabled or does not reduce its
   * size.
   */
  private MsgpackWriter compress(MsgpackWriter message) {
    if (!options.compress()) {
      return message;
    }
    wrapped.reset();
    compression.compress(message.array(), 0, message.size(), wrapped);
    return wrapped.size() < message.size() ? wrapped : message;
  }

  private MsgpackWriter checksum(MsgpackWriter message, boolean checksum) {
    if (!checksum) {
      return message;
    }
    MsgpackWriter out = message == wrapped ? plain : wrapped;
    out.reset();
    int header = out.reserve(Crc.HEADER_BYTES);
    out.rawBytes(message.array(), 0, message.size());
    Crc.put(out, header);
    return out;
  }

  private byte[] seal(MsgpackWriter message) {
    @Nullable Keyring keyring = options.sealingKeys();
    int start = label.headerBytes();
    int size = keyring == null ? message.size() : sealedBlock.sealedBytes(message.size());
    byte[] packet = new byte[start + size];
    label.put(packet);
    if (keyring == null) {
      System.arraycopy(message.array(), 0, packet, start, message.size());
    } else {
      GossipKey key = keyring.snapshot().getFirst();
      sealedBlock.seal(message.array(), message.size(), key, label.associated(), packet, start);
    }
    return packet;
  }

  /** Decodes a datagram that fills the whole array. */
  public List<Message> decode(byte[] packet, Consumer<WireFormatException> problems)
      throws WireFormatException {
    return decode(packet, 0, packet.length, problems);
  }

  /**
   * Decodes the messages in a datagram in order, skipping unreadable parts. The array is neither
   * modified nor retained.
   *
   * @param problems receives an exception for each skipped part
   * @throws WireFormatException if no part of the datagram can be read
   */
  public List<Message> decode(
      byte[] packet, int offset, int length, Consumer<WireFormatException> problems)
      throws WireFormatException {
    int start = skipLabel(packet, offset, length);
    int rest = length - (start - offset);
    @Nullable Keyring keyring = options.keyring();
    return keyring == null
        ? decodePlain(packet, start, rest, problems)
        : decodeSealed(packet, start, rest, keyring, problems);
  }

  private int skipLabel(byte[] packet, int offset, int length) throws WireFormatException {
    if (length == 0) {
      throw new WireFormatException(Reason.EMPTY, "empty datagram");
    }
    int start = label.skip(packet, offset, length);
    if (start < 0) {
      throw new WireFormatException(Reason.TRUNCATED, "label is truncated");
    }
    return start;
  }

  private List<Message> decodeSealed(
      byte[] packet,
      int offset,
      int length,
      Keyring keyring,
      Consumer<WireFormatException> problems)
      throws WireFormatException {
    byte[] opened;
    try {
      opened = sealedBlock.open(packet, offset, length, keyring.snapshot(), label.associated());
    } catch (WireFormatException e) {
      if (options.verifyIncoming()) {
        throw e;
      }
      return decodePlain(packet, offset, length, problems);
    }
    return decodePlain(opened, 0, opened.length, problems);
  }

  private List<Message> decodePlain(
      byte[] packet, int offset, int length, Consumer<WireFormatException> problems)
      throws WireFormatException {
    int header = 0;
    if (length > 0 && packet[offset] == Crc.TYPE) {
      Crc.check(packet, offset, length);
      header = Crc.HEADER_BYTES;
    }
    return new Unpacker(problems).read(packet, offset + header, length - header);
  }

  /**
   * Unpacks a datagram's nested compound and compressed messages, once the label, encryption and
   * checksum have been removed. Unreadable parts are reported and skipped. Both the part count and
   * the total decompressed size are limited.
   */
  private final class Unpacker {
    private final Consumer<WireFormatException> problems;
    private final List<Message> messages = new ArrayList<>();

    private int partsLeft = WireLimits.DATAGRAM_PARTS;
    private int decompressedLeft = WireLimits.DATAGRAM_DECOMPRESSED_BYTES;

    Unpacker(Consumer<WireFormatException> problems) {

      this.problems = problems;
    }

    /**
     * Returns all messages in the datagram. An error inside one part of a compound message is
     * reported rather than thrown. Other errors are thrown only if no message could be read.
     */
    List<Message> read(byte[] in, int offset, int length) throws WireFormatException {
      try {
        read(in, offset, length, 0);
      } catch (WireFormatException e) {
        if (messages.isEmpty()) {
          throw e;
        }
        problems.accept(e);
      }
      return messages;
    }

    private void read(byte[] in, int offset, int length, int nesting) throws WireFormatException {
      if (length == 0) {
        throw new WireFormatException(Reason.EMPTY, "no message");
      }
      MsgpackReader reader = new MsgpackReader(in, offset, length);
      switch (in[offset]) {
        case CompoundCodec.TYPE -> readCompound(inside(reader, nesting), nesting + 1);
        case Compression.TYPE -> readCompressed(inside(reader, nesting), nesting + 1);
        default -> messages.add(MessageCodec.read(reader));
      }
    }

    /** Consumes a wrapper's type byte and enforces the nesting limit. */
    private static MsgpackReader inside(MsgpackReader reader, int nesting)
        throws WireFormatException {
      if (nesting == WireLimits.NESTING) {
        throw new WireFormatException(Reason.TOO_DEEP, "more than " + nesting + " wrappers");
      }
      reader.rawByte();
      return reader;
    }

    private void readCompressed(MsgpackReader reader, int nesting) throws WireFormatException {
      byte[] plain = decompress(reader);
      read(plain, 0, plain.length, nesting);
    }

    /**
     * Decompresses a part. If decompression fails, the partial output still counts against the
     * limit, because it cost just as much to produce.
     */
    private byte[] decompress(MsgpackReader reader) throws WireFormatException {
      try {
        return compression.decompress(reader, decompressedLeft);
      } finally {
        decompressedLeft -= compression.produced();
      }
    }

    private void readCompound(MsgpackReader reader, int nesting) throws WireFormatException {
      CompoundCodec.read(reader, (in, offset, length) -> readPart(in, offset, length, nesting));
    }

    private void readPart(byte[] in, int offset, int length, int nesting) {
      try {
        if (takePart()) {
          read(in, offset, length, nesting);
        }
      } catch (WireFormatException e) {
        problems.accept(e);
      }
    }

    /** Returns whether one more part may be read. Excess parts are reported once, then skipped. */
    private boolean takePart() throws WireFormatException {
      partsLeft--;
      if (partsLeft == -1) {
        throw new WireFormatException(
            Reason.TOO_LARGE, "more than " + WireLimits.DATAGRAM_PARTS + " parts");
      }
      return partsLeft >= 0;
    }
  }
}
