package io.paceline.gossip.internal.wire;

import static java.util.Objects.requireNonNull;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes one direction of a stream: a single message, optionally compressed and
 * encrypted. Only the side that opened the stream sends the label, but both sides authenticate it.
 * The codec reuses scratch buffers, so it and its decoders must stay on one thread.
 *
 * <pre>[label] [0a length 4, sealed block of] [09 compressed] message</pre>
 */
public final class StreamCodec {
  /** The type byte that precedes an encrypted block. */
  static final int SEALED_TYPE = 10;

  static final int SEALED_HEADER_BYTES = 5;

  private final WireOptions options;
  private final Label label;
  private final SealedBlock sealedBlock;
  private final Compression compression = new Compression();

  public StreamCodec(WireOptions options) {
    this(options, NonceSource.secure());
  }

  public StreamCodec(WireOptions options, NonceSource nonces) {
    this(options, new SealedBlock(nonces));
  }

  StreamCodec(WireOptions options, SealedBlock sealedBlock) {
    this.options = options;
    this.label = Label.of(options.label());
    this.sealedBlock = sealedBlock;
  }

  /**
   * Encodes a message, with its framing, for sending on a stream.
   *
   * @param opener whether this side opened the stream
   * @throws IllegalArgumentException if the message can only be sent in a packet, or exceeds the
   *     size limit that receivers enforce
   */
  public byte[] encode(Message message, boolean opener) {
    MsgpackWriter body = new MsgpackWriter();
    StreamMessageCodec.write(body, message);
    if (options.compress()) {
      MsgpackWriter envelope = new MsgpackWriter();
      compression.compress(body.array(), 0, body.size(), envelope);
      body = envelope;
    }
    checkSize(body.size());
    return frame(body, opener);
  }

  private static void checkSize(int bytes) {
    int max = WireLimits.STREAM_BYTES - SealedBlock.OVERHEAD_BYTES;
    if (bytes > max) {
      throw new IllegalArgumentException(
          "stream message (" + bytes + " bytes) must have at most " + max);
    }
  }

  private byte[] frame(MsgpackWriter body, boolean opener) {
    @Nullable Keyring keyring = options.sealingKeys();
    int start = opener ? label.headerBytes() : 0;
    int sealed = keyring == null ? 0 : sealedBlock.sealedBytes(body.size());
    int size = keyring == null ? body.size() : SEALED_HEADER_BYTES + sealed;
    byte[] stream = new byte[start + size];
    if (opener) {
      label.put(stream);
    }
    if (keyring == null) {
      System.arraycopy(body.array(), 0, stream, start, body.size());
    } else {
      ByteBuffer.wrap(stream, start, SEALED_HEADER_BYTES).put((byte) SEALED_TYPE).putInt(sealed);
      sealedBlock.seal(
          body.array(),
          body.size(),
          keyring.snapshot().getFirst(),
          associated(stream, start),
          stream,
          start + SEALED_HEADER_BYTES);
    }
    return stream;
  }

  /** Returns the AES-GCM associated data: the five-byte block header followed by the label. */
  private byte[] associated(byte[] stream, int header) {
    byte[] text = label.associated();
    byte[] associated = new byte[SEALED_HEADER_BYTES + text.length];
    System.arraycopy(stream, header, associated, 0, SEALED_HEADER_BYTES);
    System.arraycopy(text, 0, associated, SEALED_HEADER_BYTES, text.length);
    return associated;
  }

  /** Creates a decoder for one stream. The decoder silently skips invalid push/pull entries. */
  public StreamDecoder decoder(boolean fromOpener) {
    return decoder(fromOpener, _ -> {});
  }

  /**
   * Creates a decoder for one stream.
   *
   * @param fromOpener whether the peer opened the stream and therefore sends its label first
   * @param problems receives an exception for each skipped push/pull entry
   */
  public StreamDecoder decoder(boolean fromOpener, Consumer<WireFormatException> problems) {
    return new StreamDecoder(this, fromOpener ? label : Label.of(""), problems);
  }

  /**
   * Returns whether the stream is encrypted, based on the first byte after the label. Throws if
   * this conflicts with the node's encryption settings.
   */
  boolean isSealed(int first) throws WireFormatException {
    boolean sealed = first == SEALED_TYPE;
    if (sealed && options.keyring() == null) {
      throw new WireFormatException(
          Reason.UNEXPECTED_ENCRYPTION, "the stream is encrypted, this node has no key");
    }
    if (!sealed && options.keyring() != null && options.verifyIncoming()) {
      throw new WireFormatException(
          Reason.NOT_ENCRYPTED, "the stream is not encrypted, this node requires it");
    }
    return sealed;
  }

  /** Decrypts a fully received block whose header starts at the given index. */
  byte[] open(byte[] in, int header, int length) throws WireFormatException {
    Keyring keyring = requireNonNull(options.keyring()); // already checked by isSealed()

    return sealedBlock.open(
        in, header + SEALED_HEADER_BYTES, length, keyring.snapshot(), associated(in, header));
  }

  /** Returns a reader positioned at the message's type byte, decompressing first if necessary. */
  MsgpackReader decompressed(byte[] in, int offset, int length, int limit)
      throws WireFormatException {
    if (length == 0) {
      throw new WireFormatException(Reason.EMPTY, "no message");
    }
    MsgpackReader reader = new MsgpackReader(in, offset, length);
    if (in[offset] != Compression.TYPE) {
      return reader;
    }
    reader.rawByte();
    return new MsgpackReader(compression.decompress(reader, limit));
  }
}
