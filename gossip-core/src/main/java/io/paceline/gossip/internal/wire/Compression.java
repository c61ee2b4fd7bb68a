package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.wire.WireFormatException.Reason;

/**
 * Encodes and decodes the compression envelope, a map with the algorithm (always LZW) and the
 * compressed bytes. Not thread-safe.
 *
 * <pre>09 | {Algo: 0, Buf: LZW of a complete message}</pre>
 */
final class Compression {
  /** The type byte that identifies a compressed message. */
  static final int TYPE = 9;

  private static final int ALGORITHM_LZW = 0;

  private final Lzw.Decoder decoder = new Lzw.Decoder();
  private final Lzw.Encoder encoder = new Lzw.Encoder();

  /** Compresses a message and writes the type byte followed by the envelope. */
  void compress(byte[] plain, int offset, int length, MsgpackWriter out) {
    byte[] compressed = encoder.encode(plain, offset, length);
    out.rawByte(TYPE).mapHeader(2);
    out.string("Algo").uint64(ALGORITHM_LZW);
    out.string("Buf").bytes(compressed);
  }

  /**
   * Returns the number of bytes produced by the last decompression, even if it failed, since the
   * work was done either way.
   */
  int produced() {
    return decoder.produced();
  }

  /**
   * Reads a compression envelope and returns the decompressed content. Throws if the content is
   * empty or exceeds {@code limit} bytes.
   */
  byte[] decompress(MsgpackReader in, int limit) throws WireFormatException {
    decoder.forget();
    long algorithm = ALGORITHM_LZW;
    int start = 0;
    int length = 0;
    for (int entries = in.mapHeader(); entries > 0; entries--) {
      switch (in.fieldName()) {
        case "Algo" -> algorithm = in.uint8();
        case "Buf" -> {
          length = in.skipBytes();
          start = in.position() - length;
        }
        default -> in.skip();
      }
    }
    if (algorithm != ALGORITHM_LZW) {
      throw new WireFormatException(Reason.BAD_COMPRESSION, "unknown algorithm " + algorithm);
    }
    return notEmpty(decoder.decode(in.array(), start, length, limit));
  }

  private static byte[] notEmpty(byte[] plain) throws WireFormatException {
    if (plain.length == 0) {
      throw new WireFormatException(Reason.EMPTY, "nothing inside the compressed envelope");
    }
    return plain;
  }
}
