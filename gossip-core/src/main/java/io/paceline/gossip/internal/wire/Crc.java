package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.zip.CRC32;

/**
 * The datagram checksum: an IEEE CRC-32 of all bytes that follow it.
 *
 * <pre>0c | crc 4 | message</pre>
 */
final class Crc {
  /** The type byte that precedes a checksum. */
  static final int TYPE = 12;

  static final int HEADER_BYTES = 5;

  private Crc() {}

  /** Writes the five-byte checksum header at {@code at}, covering all bytes after it. */
  static void put(MsgpackWriter out, int at) {
    int start = at + HEADER_BYTES;
    out.put(at, TYPE, 1);
    out.put(at + 1, of(out.array(), start, out.size() - start), 4);
  }

  /** Checks the checksum at {@code offset} against the bytes after it. */
  static void check(byte[] in, int offset, int length) throws WireFormatException {
    if (length < HEADER_BYTES) {
      throw new WireFormatException(Reason.TRUNCATED, "checksum is truncated");
    }
    MsgpackReader header = new MsgpackReader(in, offset + 1, HEADER_BYTES - 1);
    long expected = header.bigEndian(HEADER_BYTES - 1);
    if (expected != of(in, offset + HEADER_BYTES, length - HEADER_BYTES)) {
      throw new WireFormatException(Reason.BAD_CHECKSUM, "checksum mismatch");
    }
  }

  private static long of(byte[] bytes, int offset, int length) {
    CRC32 crc = new CRC32();
    crc.update(bytes, offset, length);
    return crc.getValue();
  }
}
