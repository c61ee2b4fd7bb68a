package io.paceline.gossip.internal.wire;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.util.List;

/**
 * Encodes and decodes compound messages, which pack several messages into one datagram.
 *
 * <pre>07 | count 1 | count x length 2 | parts</pre>
 */
final class CompoundCodec {
  /** The type byte that identifies a compound message. */
  static final int TYPE = 7;

  private static final int LENGTH_BYTES = 2;

  private CompoundCodec() {}

  /** Receives each part of a compound message. */
  interface PartReader {
    void read(byte[] in, int offset, int length);
  }

  /**
   * Writes a compound message containing the given parts.
   *
   * @throws IllegalArgumentException if there are too many parts, or a part is too large
   */
  static void write(MsgpackWriter out, List<Message> parts) {
    if (parts.size() > WireLimits.COMPOUND_PARTS) {
      throw new IllegalArgumentException(
          "compound (" + parts.size() + " parts) must have at most " + WireLimits.COMPOUND_PARTS);
    }
    out.rawByte(TYPE).rawByte(parts.size());
    int length = out.reserve(LENGTH_BYTES * parts.size());
    for (Message part : parts) {
      int start = out.size();
      MessageCodec.write(out, part);
      out.put(length, checkPart(out.size() - start), LENGTH_BYTES);
      length += LENGTH_BYTES;
    }
  }

  private static int checkPart(int bytes) {
    if (bytes > WireLimits.COMPOUND_PART_BYTES) {
      throw new IllegalArgumentException(
          "part (" + bytes + " bytes) must have at most " + WireLimits.COMPOUND_PART_BYTES);
    }
    return bytes;
  }

  /**
   * Passes each complete part to the reader, in order.
   *
   * @param in the input, positioned after the type byte
   * @throws WireFormatException if the length table or a part is truncated. Complete parts before a
   *     truncated one are still delivered
   */
  static void read(MsgpackReader in, PartReader parts) throws WireFormatException {
    int count = in.rawByte();
    int lengths = in.require(LENGTH_BYTES * count);
    for (int i = 0; i < count; i++) {
      int at = lengths + LENGTH_BYTES * i;
      int length = ((in.array()[at] & 0xff) << 8) | (in.array()[at + 1] & 0xff);
      if (length > in.remaining()) {
        throw new WireFormatException(
            Reason.TRUNCATED, (count - i) + " of " + count + " parts are truncated");
      }
      parts.read(in.array(), in.require(length), length);
    }
  }
}
