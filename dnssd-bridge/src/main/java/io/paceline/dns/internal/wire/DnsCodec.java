package io.paceline.dns.internal.wire;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;
import org.xbill.DNS.WireParseException;

/**
 * Decodes and encodes unicast messages with dnsjava. Every received message must be decoded here,
 * because dnsjava does not limit the time or the memory that a crafted message costs. Stateless.
 */
public final class DnsCodec {
  /**
   * How many labels and pointers may be read through compression pointers, per byte of a message.
   * Real messages need fewer than three. A crafted chain of pointers needs thousands.
   */
  private static final int MAX_STEPS_PER_BYTE = 8;

  /**
   * The types whose data takes hundreds of times its size on the heap, because dnsjava creates an
   * object for each bit of a bitmap, or for each name in a list.
   */
  private static final Set<Integer> EXPANDING_TYPES =
      Set.of(Type.WKS, Type.NSEC, Type.NSEC3, Type.CSYNC, Type.HIP);

  private static final int MAX_EXPANDING_BYTES = 4_096;

  private static final int POINTER = 0xc0;
  private static final int MAX_LABEL_BYTES = 63;
  private static final int MAX_NAME_BYTES = 255;

  private DnsCodec() {}

  /**
   * Decodes an untrusted message. If TC is set, the records before the first malformed one are
   * returned.
   *
   * @throws IOException if the message is malformed, or too expensive to decode
   */
  public static Message decode(byte[] wire) throws IOException {
    try {
      limitCompression(wire);
      if (wire.length > MAX_EXPANDING_BYTES) {
        limitExpandingRecords(wire);
      }
      return new Message(wire);
    } catch (RuntimeException e) { // dnsjava reports some malformed records in this way
      throw new IOException("malformed DNS message", e);
    }
  }

  /**
   * Decodes an untrusted response to a standard query. Other opcodes are rejected, because dnsjava
   * accepts records without data in an UPDATE.
   *
   * @throws IOException if {@link #decode} fails, or the message is not such a response
   */
  public static Message decodeResponse(byte[] wire) throws IOException {
    Message message = decode(wire);
    if (!message.getHeader().getFlag(Flags.QR) || message.getHeader().getOpcode() != Opcode.QUERY) {
      throw new WireParseException("not a response to a query");
    }
    return message;
  }

  /**
   * Returns the first OPT record of a message that {@link #decode} may reject, without its options.
   * Returns null if the message has none, or is malformed before it.
   */
  static @Nullable OPTRecord bareOpt(byte[] wire) {
    try {
      limitCompression(wire);
      var in = new DNSInput(wire);
      int questions = new Header(in.readByteArray(Header.LENGTH)).getCount(Section.QUESTION);
      for (int i = 0; in.remaining() > 0; i++) {
        var unusedOwner = new Name(in);
        int type = in.readU16();
        int payloadSize = in.readU16(); // the class of other records
        if (i >= questions) {
          in.readU16(); // extended response code and version
          int flags = in.readU16();
          int length = in.readU16();
          if (type == Type.OPT) {
            return new OPTRecord(payloadSize, 0, 0, flags);
          }
          in.readByteArray(length);
        }
      }
      return null;
    } catch (IOException _) {
      return null;
    }
  }

  /**
   * Encodes a message, omitting the RRsets at its end that do not fit. TC is set unless only
   * additional records are omitted (RFC 2181 section 9). The OPT record is always kept.
   */
  public static byte[] encode(Message message, int maxBytes) {
    // dnsjava 3.7 counts the header twice, but older versions do not.
    byte[] wire = message.toWire(maxBytes + Header.LENGTH);
    return wire.length <= maxBytes ? wire : message.toWire(maxBytes);
  }

  /** Returns the header of a message that is long enough to have one. */
  public static Header header(byte[] encoded) {
    try {
      return new Header(encoded);
    } catch (IOException e) {
      throw new IllegalArgumentException("not a DNS message", e);
    }
  }

  /** Follows everything that looks like a pointer, and so needs to know no record's layout. */
  private static void limitCompression(byte[] wire) throws WireParseException {
    int stepsLeft = MAX_STEPS_PER_BYTE * wire.length;
    for (int at = Header.LENGTH; at < wire.length; at++) {
      if ((wire[at] & POINTER) == POINTER) {
        stepsLeft -= stepsToRead(wire, at);
        if (stepsLeft < 0) {
          throw new WireParseException("too many compression pointers");
        }
      }
    }
  }

  /** Counts the labels and pointers up to the end of a name, or up to its first error. */
  private static int stepsToRead(byte[] wire, int start) {
    int steps = 0;
    int nameBytes = 0;
    for (int at = start; at + 1 < wire.length && nameBytes <= MAX_NAME_BYTES; steps++) {
      int first = wire[at] & 0xff;
      int target = ((first & ~POINTER) << 8) | (wire[at + 1] & 0xff);
      if (first >= POINTER && target < at) {
        at = target;
      } else if (first > 0 && first <= MAX_LABEL_BYTES) {
        at += 1 + first;
        nameBytes += 1 + first;
      } else {
        break;
      }
    }
    return steps;
  }

  private static void limitExpandingRecords(byte[] wire) throws IOException {
    var in = new DNSInput(wire);
    int questions = new Header(in.readByteArray(Header.LENGTH)).getCount(Section.QUESTION);
    int bytes = 0;
    for (int i = 0; in.remaining() > 0; i++) {
      var unusedOwner = new Name(in);
      int type = in.readU16();
      in.readU16(); // class
      if (i >= questions) {
        in.readU32(); // TTL
        byte[] data = in.readByteArray(in.readU16());
        bytes += EXPANDING_TYPES.contains(type) ? data.length : 0;
      }
    }
    if (bytes > MAX_EXPANDING_BYTES) {
      throw new WireParseException("too many bitmaps or lists of names");
    }
  }
}
