package io.paceline.gossip.internal.wire;

import static io.paceline.gossip.internal.wire.MsgpackFormat.*;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.wire.WireFormatException.Reason;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A cursor for reading msgpack data in either the old or the new specification. Like the Go
 * implementations, it accepts integers of any width as long as the value fits, and treats nil as
 * the zero value of any type. The input array is read in place, and returned values are copies.
 * Every length is checked against the remaining input, so callers can safely use the returned
 * counts to size collections. All reads go through {@link #require}. Not thread-safe.
 */
public final class MsgpackReader {
  private static final long MAX_UINT32 = 0xffff_ffffL;

  /**
   * The maximum length of a field name. Longer names are skipped without decoding, since none of
   * the protocols use them.
   */
  private static final int MAX_FIELD_NAME_BYTES = 32;

  /** Reads one element of an array. */
  @FunctionalInterface
  public interface Element<T> {
    T read(MsgpackReader in) throws WireFormatException;
  }

  private final byte[] in;
  private final int end;
  private int at;
  private long missingBytes;
  private int elementsLeft = Integer.MAX_VALUE;

  public MsgpackReader(byte[] in) {
    this(in, 0, in.length);
  }

  public MsgpackReader(byte[] in, int offset, int length) {
    this.in = in;
    this.at = offset;
    this.end = offset + length;
  }

  public int remaining() {
    return end - at;
  }

  /** Returns the array index of the next byte to read. */
  int position() {
    return at;
  }

  /**
   * Returns the minimum number of additional bytes needed to make progress after a truncated read.
   */
  long missingBytes() {
    return missingBytes;
  }

  /** Rewinds to an index previously returned by {@link #position}. */
  void rewind(int position) {
    at = position;
  }

  /** Reads a raw, non-msgpack byte, such as a type or version prefix. */
  public int rawByte() throws WireFormatException {
    return in[require(1)] & 0xff;
  }

  /** Reads raw, non-msgpack bytes, such as a body that follows a header. */
  public Bytes rawBytes(int length) throws WireFormatException {
    int start = require(length);
    return Bytes.wrap(Arrays.copyOfRange(in, start, start + length));
  }

  /** Consumes the next value if it is nil, and returns whether it was. */
  public boolean tryNil() throws WireFormatException {
    boolean nil = (in[require(1)] & 0xff) == NIL;
    if (!nil) {
      at--;
    }
    return nil;
  }

  /**
   * Reads an unsigned 64-bit integer. Values above {@link Long#MAX_VALUE} are returned as negative
   * numbers.
   */
  public long uint64() throws WireFormatException {
    int first = rawByte();
    if (first == NIL) {
      return 0;
    }
    if (first >= UINT8 && first <= UINT64) {
      return bigEndian(1 << (first - UINT8));
    }
    long value = signed(first);
    if (value < 0) {
      throw malformed("negative number in an unsigned field");
    }
    return value;
  }

  /** Reads an unsigned 32-bit integer. */
  public long uint32() throws WireFormatException {
    return uint(MAX_UINT32);
  }

  public int uint16() throws WireFormatException {
    return (int) uint(0xffff);
  }

  public int uint8() throws WireFormatException {
    return (int) uint(0xff);
  }

  /** Reads an unsigned integer that is at most {@code max}. */
  public long uint(long max) throws WireFormatException {
    long value = uint64();
    if (value < 0 || value > max) {
      throw malformed("number above " + max);
    }
    return value;
  }

  /**
   * Reads a count or length that is encoded as a standalone integer, separate from its data.
   * Rejects values above {@code max}.
   */
  int size(int max) throws WireFormatException {
    long size = uint64();
    if (size < 0 || size > max) {
      throw new WireFormatException(Reason.TOO_LARGE, "size above " + max);
    }
    return (int) size;
  }

  public long int64() throws WireFormatException {
    int first = rawByte();
    if (first == NIL) {
      return 0;
    }
    if (first < UINT8 || first > UINT64) {
      return signed(first);
    }
    long value = bigEndian(1 << (first - UINT8));
    if (first == UINT64 && value < 0) {
      throw malformed("number above " + Long.MAX_VALUE);
    }
    return value;
  }

  /** Reads a boolean, also accepting the integers 0 and 1. */
  public boolean bool() throws WireFormatException {
    int first = rawByte();
    return switch (first) {
      case NIL, FALSE, 0 -> false;
      case TRUE, 1 -> true;
      default -> throw malformed("expected a bool");
    };
  }

  /** Reads a 32-bit float, a 64-bit float or an integer as a double. */
  public double float64() throws WireFormatException {
    int first = rawByte();
    return switch (first) {
      case NIL -> 0;
      case FLOAT32 -> Float.intBitsToFloat((int) bigEndian(4));
      case FLOAT64 -> Double.longBitsToDouble(bigEndian(8));
      case UINT64 -> unsignedToDouble(bigEndian(8));
      case UINT8, UINT16, UINT32 -> bigEndian(1 << (first - UINT8));
      default -> signed(first);
    };
  }

  /** Reads a raw, string or binary value as text; malformed UTF-8 becomes U+FFFD. */
  public String string() throws WireFormatException {
    int length = rawLength();
    return new String(in, require(length), length, StandardCharsets.UTF_8);
  }

  /** Reads a raw, string or binary value. Nil is read as an empty value. */
  public Bytes bytes() throws WireFormatException {
    return rawBytes(rawLength());
  }

  /**
   * Skips a raw, string or binary value and returns its length; the value ends at the new position.
   */
  int skipBytes() throws WireFormatException {
    int length = rawLength();
    require(length);
    return length;
  }

  /** Returns the backing array. */
  byte[] array() {
    return in;
  }

  /**
   * Reads the key of a map entry. Returns an empty string if it is too long to be a known field.
   */
  public String fieldName() throws WireFormatException {
    int length = skipBytes();
    return length > MAX_FIELD_NAME_BYTES
        ? ""
        : new String(in, at - length, length, StandardCharsets.ISO_8859_1);
  }

  /** Reads an array. */
  public <T> List<T> list(Element<T> element) throws WireFormatException {
    return list(Integer.MAX_VALUE, element);
  }

  /** Reads an array of at most {@code max} elements. */
  public <T> List<T> list(int max, Element<T> element) throws WireFormatException {
    List<T> list = new ArrayList<>();
    for (int left = arrayHeader(max); left > 0; left--) {
      list.add(element.read(this));
    }
    return list;
  }

  /** Reads a map of strings, preserving the entry order. */
  public Map<String, String> stringMap() throws WireFormatException {
    Map<String, String> map = new LinkedHashMap<>();
    for (int left = mapHeader(); left > 0; left--) {
      map.put(string(), string());
    }
    return map;
  }

  /**
   * Reads the header of an array with positional fields.
   *
   * @return the number of fields beyond the known ones; pass this to {@link #skipFields}
   */
  public int tupleHeader(int known) throws WireFormatException {
    int fields = arrayHeader();
    if (fields < known) {
      throw malformed("expected an array of " + known);
    }
    return fields - known;
  }

  /** Skips extra tuple fields added by a newer release. */
  public void skipFields(int count) throws WireFormatException {
    for (int i = 0; i < count; i++) {
      skip();
    }
  }

  /** Reads a map's entry count and checks that at least two bytes remain per entry. */
  public int mapHeader() throws WireFormatException {
    int first = rawByte();
    if (first == NIL) {
      return 0;
    }
    return count(mapSize(first), 2);
  }

  /** Reads a map's entry count, rejecting counts above {@code max}. */
  int mapHeader(int max) throws WireFormatException {
    return bounded(mapHeader(), max);
  }

  /** Reads an array's length, rejecting lengths above {@code max}. */
  int arrayHeader(int max) throws WireFormatException {
    return bounded(arrayHeader(), max);
  }

  private static int bounded(int count, int max) throws WireFormatException {
    if (count > max) {
      throw new WireFormatException(Reason.TOO_LARGE, count + " entries, at most " + max);
    }
    return count;
  }

  /** Reads an array's length and checks that at least one byte remains per element. */
  public int arrayHeader() throws WireFormatException {
    int first = rawByte();
    if (first == NIL) {
      return 0;
    }
    int count = bounded(count(arraySize(first), 1), elementsLeft);
    elementsLeft -= count;
    return count;
  }

  /**
   * Limits the total number of array elements read from now on, because each may allocate an
   * object.
   */
  public void limitElements(int max) {
    elementsLeft = max;
  }

  /** Skips one value of any type. */
  public void skip() throws WireFormatException {
    skip(WireLimits.MSGPACK_DEPTH);
  }

  private void skip(int depthLeft) throws WireFormatException {
    long nested = skipHead();
    if (nested > 0 && depthLeft == 0) {
      throw new WireFormatException(
          Reason.TOO_DEEP, "msgpack nested deeper than " + WireLimits.MSGPACK_DEPTH);
    }
    for (long i = 0; i < nested; i++) {
      skip(depthLeft - 1);
    }
  }

  /**
   * Skips a scalar value or the header of an array or map. Returns the number of direct children
   * that follow.
   */
  long skipHead() throws WireFormatException {
    int first = rawByte();
    if (isMap(first)) {
      return 2L * count(mapSize(first), 2);
    }
    if (isArray(first)) {
      return count(arraySize(first), 1);
    }
    require(isRaw(first) ? rawLength(first) : scalarBytes(first));
    return 0;
  }

  /** Returns how many bytes follow the first byte of a number, bool or nil. */
  private int scalarBytes(int first) throws WireFormatException {
    if (first <= MAX_POSITIVE_FIXINT || first >= MIN_NEGATIVE_FIXINT) {
      return 0;
    }
    return switch (first) {
      case NIL, FALSE, TRUE -> 0;
      case UINT8, INT8 -> 1;
      case UINT16, INT16 -> 2;
      case UINT32, INT32, FLOAT32 -> 4;
      case UINT64, INT64, FLOAT64 -> 8;
      default -> throw malformed("invalid msgpack");
    };
  }

  private static boolean isMap(int first) {
    return (first & 0xf0) == FIXMAP || first == MAP16 || first == MAP32;
  }

  private static boolean isArray(int first) {
    return (first & 0xf0) == FIXARRAY || first == ARRAY16 || first == ARRAY32;
  }

  private static boolean isRaw(int first) {
    return (first >= FIXRAW && first <= LAST_FIXRAW)
        || (first >= BIN8 && first <= BIN32)
        || (first >= STR8 && first <= RAW32);
  }

  private long mapSize(int first) throws WireFormatException {
    if ((first & 0xf0) == FIXMAP) {
      return first & 0x0f;
    }
    return switch (first) {
      case MAP16 -> bigEndian(2);
      case MAP32 -> bigEndian(4);
      default -> throw malformed("expected a map");
    };
  }

  private long arraySize(int first) throws WireFormatException {
    if ((first & 0xf0) == FIXARRAY) {
      return first & 0x0f;
    }
    return switch (first) {
      case ARRAY16 -> bigEndian(2);
      case ARRAY32 -> bigEndian(4);
      default -> throw malformed("expected an array");
    };
  }

  private int rawLength() throws WireFormatException {
    int first = rawByte();
    return first == NIL ? 0 : rawLength(first);
  }

  private int rawLength(int first) throws WireFormatException {
    if (first >= FIXRAW && first <= LAST_FIXRAW) {
      return first & 0x1f;
    }
    long length =
        switch (first) {
          case STR8, BIN8 -> bigEndian(1);
          case RAW16, BIN16 -> bigEndian(2);
          case RAW32, BIN32 -> bigEndian(4);
          default -> throw malformed("expected a string or bytes");
        };
    return count(length, 1);
  }

  /** Returns the count after checking that {@code bytesEach} bytes remain for each item. */
  private int count(long elements, int bytesEach) throws WireFormatException {
    if (elements * bytesEach > remaining()) {
      throw truncated(elements * bytesEach);
    }
    return (int) elements;
  }

  private long signed(int first) throws WireFormatException {
    if (first <= MAX_POSITIVE_FIXINT || first >= MIN_NEGATIVE_FIXINT) {
      return (byte) first;
    }
    return switch (first) {
      case INT8 -> (byte) bigEndian(1);
      case INT16 -> (short) bigEndian(2);
      case INT32 -> (int) bigEndian(4);
      case INT64 -> bigEndian(8);
      default -> throw malformed("expected a number");
    };
  }

  /** Reads the next bytes as a plain big-endian number, not as a msgpack value. */
  long bigEndian(int bytes) throws WireFormatException {
    int start = require(bytes);
    long value = 0;
    for (int i = start; i < start + bytes; i++) {
      value = (value << 8) | (in[i] & 0xff);
    }
    return value;
  }

  private static double unsignedToDouble(long bits) {
    // If the top bit is set, halve the value and double the result. Keep the lowest bit so that it
    // rounds correctly.
    return bits >= 0 ? bits : ((bits >>> 1) | (bits & 1)) * 2.0;
  }

  /**
   * Consumes the given number of bytes and returns their starting index. Throws if too few remain.
   */
  int require(int bytes) throws WireFormatException {
    if (bytes > remaining()) {
      throw truncated(bytes);
    }
    int start = at;
    at += bytes;
    return start;
  }

  private WireFormatException truncated(long bytes) {
    missingBytes = bytes - remaining();
    return new WireFormatException(
        Reason.TRUNCATED, "needs " + bytes + " bytes, has " + remaining());
  }

  private WireFormatException malformed(String what) {
    return new WireFormatException(Reason.MALFORMED, what + " at byte " + (at - 1));
  }
}
