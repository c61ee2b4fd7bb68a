package io.paceline.dns.update;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.Type;
import org.xbill.DNS.WireParseException;

/**
 * The parts of a message that are needed to authenticate it, and to respond if that fails. Other
 * records are skipped without following their compression pointers, so reading is cheap enough for
 * an event loop, whatever the sender has put into them.
 *
 * @param wire the whole message; never changed
 * @param question the first question, or the zone of an update
 * @param edns without its options
 * @param tsigStart the offset of the TSIG record
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record MessageOutline(
    byte[] wire,
    @Nullable Record question,
    @Nullable OPTRecord edns,
    @Nullable TSIGRecord tsig,
    int tsigStart) {
  private static final int POINTER = 0xc0;
  private static final int QUESTION_FIELDS_BYTES = 4;

  /** Throws if the message is malformed. */
  static MessageOutline read(byte[] wire) throws IOException {
    Header header = new Header(wire);
    if (header.getFlag(Flags.TC)) { // dnsjava would ignore errors in such a message
      throw new WireParseException("the message is truncated");
    }
    DNSInput in = new DNSInput(wire);
    in.readByteArray(Header.LENGTH);
    Record question = readQuestions(in, header.getCount(Section.QUESTION));

    OPTRecord edns = null;
    TSIGRecord tsig = null;
    int start = 0;
    int additional = header.getCount(Section.ADDITIONAL);
    int records = header.getCount(Section.ANSWER) + header.getCount(Section.AUTHORITY) + additional;
    for (int left = records; left > 0; left--) {
      start = in.current();
      skipName(in);
      int type = in.readU16();
      int dclass = in.readU16();
      in.readU32();
      in.readByteArray(in.readU16());
      if (type == Type.TSIG) {
        if (left > 1 || additional == 0) {
          throw new WireParseException("TSIG is not the last additional record");
        }
        tsig = readTsig(wire, start);
      } else if (type == Type.OPT && left <= additional) {
        edns = new OPTRecord(dclass, 0, 0);
      }
    }
    if (in.remaining() > 0) {
      throw new WireParseException("the message has trailing bytes");
    }
    return new MessageOutline(wire, question, edns, tsig, start);
  }

  private static @Nullable Record readQuestions(DNSInput in, int count) throws IOException {
    Record first = count == 0 ? null : Record.newRecord(new Name(in), in.readU16(), in.readU16());
    for (int i = 1; i < count; i++) {
      skipName(in);
      in.readByteArray(QUESTION_FIELDS_BYTES);
    }
    return first;
  }

  private static void skipName(DNSInput in) throws WireParseException {
    for (int length = in.readU8(); length != 0; length = in.readU8()) {
      if (length >= POINTER) {
        in.readU8();
        return;
      }
      in.readByteArray(length);
    }
  }

  /** RFC 8945 section 4.2. */
  private static TSIGRecord readTsig(byte[] wire, int start) throws IOException {
    DNSInput in = new DNSInput(wire);
    in.jump(start);
    Name key = new Name(in);
    in.readU16(); // the type
    int dclass = in.readU16();
    long ttl = in.readU32();
    in.readU16(); // the length: it ends with the message
    return new TSIGRecord(
        key,
        dclass,
        ttl,
        /* alg= */ new Name(in),
        /* timeSigned= */ Instant.ofEpochSecond((long) in.readU16() << 32 | in.readU32()),
        /* fudge= */ Duration.ofSeconds(in.readU16()),
        /* signature= */ in.readByteArray(in.readU16()),
        /* originalID= */ in.readU16(),
        /* error= */ in.readU16(),
        /* other= */ in.readByteArray(in.readU16()));
  }

  /** What the signature of a request covers (RFC 8945 section 4.3). */
  byte[] signedBytes() {
    TSIGRecord signed = requireNonNull(tsig);
    DNSOutput out = new DNSOutput(wire.length);
    out.writeByteArray(wire, 0, tsigStart);
    out.writeU16At(signed.getOriginalID(), 0);
    int additionalCountAt = Header.LENGTH - 2;
    out.writeU16At(ByteBuffer.wrap(wire).getChar(additionalCountAt) - 1, additionalCountAt);

    long seconds = signed.getTimeSigned().getEpochSecond();
    signed.getName().toWireCanonical(out);
    out.writeU16(signed.getDClass());
    out.writeU32(signed.getTTL());
    signed.getAlgorithm().toWireCanonical(out);
    out.writeU16((int) (seconds >> 32));
    out.writeU32(seconds & 0xffff_ffffL);
    out.writeU16((int) signed.getFudge().toSeconds());
    out.writeU16(signed.getError());
    out.writeU16(signed.getOther().length);
    out.writeByteArray(signed.getOther());
    return out.toByteArray();
  }
}
