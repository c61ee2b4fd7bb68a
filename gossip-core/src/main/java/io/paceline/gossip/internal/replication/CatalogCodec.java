package io.paceline.gossip.internal.replication;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.replication.CatalogMessage.Ack;
import io.paceline.gossip.internal.replication.CatalogMessage.AckRequest;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.Digest;
import io.paceline.gossip.internal.replication.CatalogMessage.Fetch;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Request;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.CatalogMessage.Truncated;
import io.paceline.gossip.internal.wire.MsgpackReader;
import io.paceline.gossip.internal.wire.MsgpackWriter;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes catalog messages; docs/specification.md has an annotated example.
 *
 * <pre>{@code
 * +------+---------+------+---------------------------+
 * | 0xC0 | version | kind | msgpack map of the fields |
 * +------+---------+------+---------------------------+
 * }</pre>
 *
 * <p>Unknown map keys and extra array elements are skipped for forward compatibility.
 */
final class CatalogCodec {
  // Message kinds.
  static final int DIGEST = 1;
  static final int SUMMARY = 2;
  static final int REQUEST = 3;
  static final int BLOCKS = 4;
  static final int BROADCAST = 5;
  static final int ACK_REQUEST = 6;
  static final int ACK = 7;
  static final int TRUNCATED = 8;
  static final int FETCH = 9;

  private static final int HEADER_BYTES = 3;
  private static final int CHECKSUM_BYTES = 8;

  /** The encoded size of a digest's range and checksums, including their keys and headers. */
  private static final int DIGEST_TAIL_BYTES =
      2 + 1 + 16 + 2 + 3 + CHECKSUM_BYTES * HashRange.PARTS;

  private CatalogCodec() {}

  static Bytes encode(CatalogMessage message) {
    MsgpackWriter out = new MsgpackWriter(512);
    out.rawByte(CatalogFormat.FIRST_BYTE).rawByte(CatalogFormat.VERSION);
    switch (message) {
      case Digest digest -> writeDigest(out.rawByte(DIGEST), digest);
      case Summary summary -> writeSummary(out.rawByte(SUMMARY), summary);
      case Request(var sender, var logs) ->
          writeSenderAndStates(out.rawByte(REQUEST), sender, logs);
      case AckRequest(var sender, var logs) ->
          writeSenderAndStates(out.rawByte(ACK_REQUEST), sender, logs);
      case Ack(var sender, var logs) -> writeSenderAndStates(out.rawByte(ACK), sender, logs);
      case Truncated(var sender, var logs) ->
          writeSenderAndStates(out.rawByte(TRUNCATED), sender, logs);
      case Fetch(var sender, var logs) -> writeSenderAndStates(out.rawByte(FETCH), sender, logs);
      case Blocks(var blocks, var broadcast) -> {
        out.rawByte(broadcast ? BROADCAST : BLOCKS);
        out.mapHeader(1).string("b").arrayHeader(blocks.size());
        blocks.forEach(block -> writeBlock(out, block));
      }
    }
    return out.toBytes();
  }

  private static void writeSenderAndStates(MsgpackWriter out, String sender, List<LogState> logs) {
    writeStates(out.mapHeader(2).string("s").string(sender), logs);
  }

  private static void writeSummary(MsgpackWriter out, Summary summary) {
    boolean stated = summary.completeness() != Completeness.UNSTATED;
    out.mapHeader(stated ? 4 : 3).string("s").string(summary.sender());
    out.string("r").arrayHeader(summary.ranges().size());
    summary.ranges().forEach(range -> writeRange(out, range));
    writeStates(out, summary.logs());
    if (stated) {
      out.string("c").bool(summary.completeness() == Completeness.COMPLETE);
    }
  }

  private static void writeDigest(MsgpackWriter out, Digest digest) {
    out.mapHeader(digest.asks() ? 4 : 3).string("s").string(digest.sender());
    writeRange(out.string("r"), digest.range());
    ByteBuffer checksums = ByteBuffer.allocate(CHECKSUM_BYTES * digest.checksums().size());
    digest.checksums().forEach(checksums::putLong);
    out.string("f").bytes(checksums.array());
    if (digest.asks()) {
      out.string("a").bool(true);
    }
  }

  static boolean isDigest(Bytes message) {
    return message.size() > HEADER_BYTES && message.at(2) == DIGEST;
  }

  /**
   * Returns whether an encoded message matches the given digest, ignoring the sender field that
   * follows the header. The digest must not have its {@code asks} flag set.
   */
  static boolean isSameDigest(Bytes message, Bytes digest) {
    if (message.size() <= HEADER_BYTES + DIGEST_TAIL_BYTES) {
      return false;
    }
    // Compare the header and the next byte, which holds the field count.
    for (int i = 0; i <= HEADER_BYTES; i++) {
      if (message.at(i) != digest.at(i)) {
        return false;
      }
    }
    return digestTail(message).equals(digestTail(digest));
  }

  private static ByteBuffer digestTail(Bytes digest) {
    return digest.asByteBuffer().position(digest.size() - DIGEST_TAIL_BYTES);
  }

  private static void writeRange(MsgpackWriter out, HashRange range) {
    out.bytes(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(range.first()).putLong(range.last()).array());
  }

  private static void writeStates(MsgpackWriter out, List<LogState> states) {
    out.string("l").arrayHeader(states.size());
    for (LogState state : states) {
      out.arrayHeader(6).string(state.owner());
      writeLogId(out, state.logId());
      writeHash(out.uint64(state.upTo()).uint64(state.floor()), state.checksum());
    }
  }

  private static void writeBlock(MsgpackWriter out, LogBlock block) {
    out.arrayHeader(8).string(block.owner());
    writeLogId(out, block.logId());
    out.uint64(block.floor()).uint64(block.from()).uint64(block.to()).bool(block.whole());
    out.arrayHeader(block.records().size());
    for (CatalogRecord record : block.records()) {
      out.arrayHeader(3).uint64(record.version()).string(record.id());
      if (record.isTombstone()) {
        out.nil();
      } else {
        out.bytes(record.body());
      }
    }
  }

  private static void writeLogId(MsgpackWriter out, LogId logId) {
    writeHash(out.uint64(logId.epoch()), logId.bootId());
  }

  private static void writeHash(MsgpackWriter out, long hash) {
    out.bytes(ByteBuffer.allocate(Long.BYTES).putLong(hash).array());
  }

  /** Returns an upper bound for the encoded size of a block without its records. */
  static int headBytes(LogBlock block) {
    return block.owner().length() * 3 + 64;
  }

  /** Returns an upper bound for the encoded size of a record. */
  static int recordBytes(CatalogRecord record) {
    return record.id().length() * 3 + record.bodyBytes() + 20;
  }

  /** Returns an upper bound for the encoded size of a log's state. */
  static int stateBytes(String owner) {
    return owner.length() * 3 + 51;
  }

  /**
   * Decodes a catalog message.
   *
   * @return the message, or null if its version or kind is unknown
   */
  static @Nullable CatalogMessage decode(Bytes body) throws WireFormatException {
    if (body.size() < HEADER_BYTES) {
      throw new WireFormatException(Reason.TRUNCATED, "no catalog header");
    }
    int kind = body.at(2);
    boolean known = kind >= DIGEST && kind <= FETCH;
    if (body.at(0) != CatalogFormat.FIRST_BYTE || body.at(1) != CatalogFormat.VERSION || !known) {
      return null;
    }
    byte[] bytes = body.toByteArray();
    MsgpackReader in = new MsgpackReader(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    in.limitElements(CatalogLimits.ELEMENTS);
    return new Parts().read(in, kind).message(kind);
  }

  /** Collects a message's fields during decoding, because they may arrive in any order. */
  private static final class Parts {
    private String sender = "";
    private List<HashRange> ranges = List.of();
    private List<Long> checksums = List.of();
    private boolean asks;
    private Completeness completeness = Completeness.UNSTATED;
    private List<LogState> states = List.of();
    private List<LogBlock> blocks = List.of();

    Parts read(MsgpackReader in, int kind) throws WireFormatException {
      for (int fields = in.mapHeader(); fields > 0; fields--) {
        switch (in.fieldName()) {
          case "s" -> sender = in.string();
          case "r" ->
              ranges = kind == DIGEST ? List.of(readRange(in)) : in.list(CatalogCodec::readRange);
          case "f" -> checksums = readChecksums(in);
          case "a" -> asks = in.bool();
          case "c" -> completeness = in.bool() ? Completeness.COMPLETE : Completeness.PARTIAL;
          case "l" -> states = in.list(CatalogCodec::readState);
          case "b" -> blocks = in.list(CatalogCodec::readBlock);
          default -> in.skip();
        }
      }
      return this;
    }

    CatalogMessage message(int kind) throws WireFormatException {
      return switch (kind) {
        case DIGEST -> digest();
        case SUMMARY -> new Summary(sender, ranges, states, completeness);
        case REQUEST -> new Request(sender, states);
        case ACK_REQUEST -> new AckRequest(sender, states);
        case ACK -> new Ack(sender, states);
        case TRUNCATED -> new Truncated(sender, states);
        case FETCH -> new Fetch(sender, states);
        default -> new Blocks(blocks, kind == BROADCAST);
      };
    }

    private Digest digest() throws WireFormatException {
      if (ranges.isEmpty() || checksums.size() != HashRange.PARTS) {
        throw invalid("digest needs a range and " + HashRange.PARTS + " checksums");
      }
      return new Digest(sender, ranges.getFirst(), checksums, asks);
    }
  }

  private static HashRange readRange(MsgpackReader in) throws WireFormatException {
    ByteBuffer ends = readFixed(in, 2 * Long.BYTES, "range");
    HashRange range = new HashRange(ends.getLong(), ends.getLong());
    if (Long.compareUnsigned(range.first(), range.last()) > 0) {
      throw invalid("range that ends before it begins");
    }
    return range;
  }

  private static List<Long> readChecksums(MsgpackReader in) throws WireFormatException {
    ByteBuffer bytes = readFixed(in, CHECKSUM_BYTES * HashRange.PARTS, "checksums");
    List<Long> checksums = new ArrayList<>(HashRange.PARTS);
    while (bytes.hasRemaining()) {
      checksums.add(bytes.getLong());
    }
    return checksums;
  }

  private static LogState readState(MsgpackReader in) throws WireFormatException {
    int extra = in.tupleHeader(6);
    String owner = readName(in);
    LogId logId = readLogId(in);
    long upTo = in.uint(CatalogLimits.NUMBER);
    long floor = in.uint(CatalogLimits.NUMBER);
    long checksum = readFixed(in, Long.BYTES, "checksum").getLong();
    in.skipFields(extra);
    return new LogState(owner, logId, upTo, floor, checksum);
  }

  private static LogBlock readBlock(MsgpackReader in) throws WireFormatException {
    int extra = in.tupleHeader(8);
    String owner = readName(in);
    LogId logId = readLogId(in);
    long floor = in.uint(CatalogLimits.NUMBER);
    long from = in.uint(CatalogLimits.NUMBER);
    long to = in.uint(CatalogLimits.NUMBER);
    boolean whole = in.bool();
    if (from > to || (whole && (from != 0 || floor > to))) {
      throw invalid("versions of a block out of order");
    }
    List<CatalogRecord> records = readRecords(in, from, whole ? CatalogLimits.NUMBER : to);
    in.skipFields(extra);
    return new LogBlock(owner, logId, floor, from, to, whole, records);
  }

  private static List<CatalogRecord> readRecords(MsgpackReader in, long from, long to)
      throws WireFormatException {
    List<CatalogRecord> records = new ArrayList<>();
    long last = from;
    for (int left = in.arrayHeader(); left > 0; left--) {
      int extra = in.tupleHeader(3);
      long version = in.uint(CatalogLimits.NUMBER);
      if (version <= last || version > to) {
        throw invalid("record version out of order");
      }
      last = version;
      String id = readName(in);
      Bytes body = in.bytes();
      if (body.size() > CatalogLimits.RECORD_BYTES) {
        throw new WireFormatException(
            Reason.TOO_LARGE, "record above " + CatalogLimits.RECORD_BYTES + " bytes");
      }
      records.add(new CatalogRecord(id, version, body, null));
      in.skipFields(extra);
    }
    return records;
  }

  private static String readName(MsgpackReader in) throws WireFormatException {
    Bytes name = in.bytes();
    if (name.isEmpty() || name.size() > CatalogLimits.NAME_BYTES) {
      throw invalid("name must have 1 to " + CatalogLimits.NAME_BYTES + " bytes");
    }
    return name.utf8();
  }

  private static LogId readLogId(MsgpackReader in) throws WireFormatException {
    long epoch = in.uint(CatalogLimits.NUMBER);
    return new LogId(epoch, readFixed(in, Long.BYTES, "boot id").getLong());
  }

  private static ByteBuffer readFixed(MsgpackReader in, int size, String what)
      throws WireFormatException {
    Bytes bytes = in.bytes();
    if (bytes.size() != size) {
      throw invalid(what + " must have " + size + " bytes");
    }
    return bytes.asByteBuffer();
  }

  private static WireFormatException invalid(String rule) {
    return new WireFormatException(Reason.INVALID_VALUE, rule);
  }
}
