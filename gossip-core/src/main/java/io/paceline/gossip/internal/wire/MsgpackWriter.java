package io.paceline.gossip.internal.wire;

import static io.paceline.gossip.internal.wire.MsgpackFormat.*;

import io.paceline.catalog.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/**
 * Writes msgpack according to the old specification, which every Go peer understands. Strings and
 * byte arrays both use the "raw" formats, never str8 or bin, and non-negative integers use the
 * smallest possible unsigned format. The buffer grows as needed. Not thread-safe.
 */
public final class MsgpackWriter {
  private static final int MAX_FIXRAW_LENGTH = 31;
  private static final int MAX_FIXCOUNT = 15;

  private byte[] out;
  private int size;

  public MsgpackWriter() {
    this(128);
  }

  public MsgpackWriter(int capacity) {
    out = new byte[capacity];
  }

  public int size() {
    return size;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(out, size);
  }

  public Bytes toBytes() {
    return Bytes.wrap(toByteArray());
  }

  /** Returns the backing array, which is replaced whenever the buffer grows. */
  byte[] array() {
    return out;
  }

  /** Clears the output but keeps the buffer for reuse. */
  void reset() {
    size = 0;
  }

  /** Writes a raw, non-msgpack byte, such as a type or version prefix. */
  public MsgpackWriter rawByte(int value) {
    int start = reserve(1);
    out[start] = (byte) value;
    return this;
  }

  /** Writes raw, non-msgpack bytes, such as a body that follows a header. */
  public MsgpackWriter rawBytes(Bytes value) {
    int start = reserve(value.size());
    value.copyTo(out, start);
    return this;
  }

  MsgpackWriter rawBytes(byte[] value, int offset, int length) {
    int start = reserve(length);
    System.arraycopy(value, offset, out, start, length);
    return this;
  }

  public MsgpackWriter nil() {
    return rawByte(NIL);
  }

  public MsgpackWriter bool(boolean value) {
    return rawByte(value ? TRUE : FALSE);
  }

  /** Writes the value as an unsigned 64-bit integer. */
  public MsgpackWriter uint64(long value) {
    if (value >= 0 && value <= MAX_POSITIVE_FIXINT) {
      return rawByte((int) value);
    }
    int widthLog2 = widthLog2(value);
    return rawByte(UINT8 + widthLog2).bigEndian(value, 1 << widthLog2);
  }

  /**
   * Writes a signed number. A non-negative number is encoded in the same way as an unsigned one.
   */
  public MsgpackWriter int64(long value) {
    if (value >= 0) {
      return uint64(value);
    }
    if (value >= -32) {
      return rawByte((int) value & 0xff);
    }
    // A negative number needs as many bits as its bitwise complement, plus a sign bit.
    int widthLog2 = widthLog2(~value << 1);
    return rawByte(INT8 + widthLog2).bigEndian(value, 1 << widthLog2);
  }

  public MsgpackWriter float64(double value) {
    return rawByte(FLOAT64).bigEndian(Double.doubleToRawLongBits(value), 8);
  }

  /** Writes a string as a UTF-8-encoded msgpack raw value. */
  public MsgpackWriter string(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes an array of strings. */
  public MsgpackWriter strings(Collection<String> values) {
    arrayHeader(values.size());
    values.forEach(this::string);
    return this;
  }

  /** Writes a map of strings. */
  public MsgpackWriter stringMap(Map<String, String> map) {
    mapHeader(map.size());
    map.forEach((key, value) -> string(key).string(value));
    return this;
  }

  /** Writes the bytes as a msgpack raw value. */
  public MsgpackWriter bytes(Bytes value) {
    return rawHeader(value.size()).rawBytes(value);
  }

  /** Writes the bytes as a msgpack raw value, or writes nil if they are empty. */
  MsgpackWriter bytesOrNil(Bytes value) {
    return value.isEmpty() ? nil() : bytes(value);
  }

  /** Writes the bytes as a msgpack raw value. */
  public MsgpackWriter bytes(byte[] value) {
    return rawHeader(value.length).rawBytes(value, 0, value.length);
  }

  /** Writes a map header. The caller must then write that many key-value pairs. */
  public MsgpackWriter mapHeader(int entries) {
    return entries <= MAX_FIXCOUNT ? rawByte(FIXMAP | entries) : wideHeader(MAP16, entries);
  }

  /** Writes an array header. The caller must then write that many values. */
  public MsgpackWriter arrayHeader(int values) {
    return values <= MAX_FIXCOUNT ? rawByte(FIXARRAY | values) : wideHeader(ARRAY16, values);
  }

  MsgpackWriter rawHeader(int length) {
    return length <= MAX_FIXRAW_LENGTH ? rawByte(FIXRAW | length) : wideHeader(RAW16, length);
  }

  /**
   * Writes a header in the given 16-bit format, or in the corresponding 32-bit format if the length
   * does not fit.
   */
  private MsgpackWriter wideHeader(int form16, int length) {
    return length <= 0xffff
        ? rawByte(form16).bigEndian(length, 2)
        : rawByte(form16 + 1).bigEndian(length, 4);
  }

  /** Returns 0, 1, 2 or 3 for a value that needs 1, 2, 4 or 8 bytes. */
  private static int widthLog2(long value) {
    if ((value & ~0xffL) == 0) {
      return 0;
    }
    if ((value & ~0xffffL) == 0) {
      return 1;
    }
    return (value & ~0xffff_ffffL) == 0 ? 2 : 3;
  }

  /** Writes the value's low-order bytes in big-endian order, without a msgpack format byte. */
  MsgpackWriter bigEndian(long value, int bytes) {
    int start = reserve(bytes);
    put(start, value, bytes);
    return this;
  }

  /** Writes a big-endian value into previously reserved bytes. */
  void put(int index, long value, int bytes) {
    for (int i = 0; i < bytes; i++) {
      out[index + i] = (byte) (value >>> (8 * (bytes - 1 - i)));
    }
  }

  /**
   * Reserves space at the end of the output, and returns its offset. This may replace the backing
   * array.
   */
  int reserve(int bytes) {
    int start = size;
    size = Math.addExact(size, bytes);
    if (size > out.length) {
      out = Arrays.copyOf(out, Math.max(size, Math.max(64, out.length << 1)));
    }
    return start;
  }
}
