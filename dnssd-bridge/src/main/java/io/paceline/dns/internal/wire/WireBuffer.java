package io.paceline.dns.internal.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Arrays;

/** A growable, reusable buffer for building a message. Not thread-safe. */
public final class WireBuffer {
  private byte[] bytes;
  private int size;

  public WireBuffer(int bytesInitial) {
    bytes = new byte[bytesInitial];
  }

  /** Returns the backing array, not a copy. It is replaced when the buffer grows. */
  public byte[] array() {
    return bytes;
  }

  byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** Returns a copy that the caller owns. */
  public ByteBuf toByteBuf(ByteBufAllocator allocator) {
    return allocator.directBuffer(size).writeBytes(bytes, 0, size);
  }

  public int size() {
    return size;
  }

  public void truncate(int length) {
    size = length;
  }

  WireBuffer u8(int value) {
    // Reserve space before accessing the array, because growing the buffer replaces it.
    int at = reserve(1);
    bytes[at] = (byte) value;
    return this;
  }

  public WireBuffer u16(int value) {
    int at = reserve(2);
    setU16(at, value);
    return this;
  }

  WireBuffer u32(int value) {
    return u16(value >>> 16).u16(value);
  }

  public WireBuffer write(byte[] source, int from, int length) {
    int at = reserve(length);
    System.arraycopy(source, from, bytes, at, length);
    return this;
  }

  public void setU16(int at, int value) {
    bytes[at] = (byte) (value >>> 8);
    bytes[at + 1] = (byte) value;
  }

  public int u16At(int at) {
    return (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
  }

  void setU32(int at, int value) {
    setU16(at, value >>> 16);
    setU16(at + 2, value);
  }

  /** Appends uninitialized space and returns its offset. */
  public int reserve(int length) {
    int at = size;
    size += length;
    if (size > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size, 2 * bytes.length));
    }
    return at;
  }
}
