package io.paceline.catalog;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable sequence of bytes with value equality. It never shows its content in {@link
 * #toString}, since it may carry keys or user payloads. Thread-safe.
 */
public final class Bytes {
  /** The empty sequence. On the wire, it represents both absent and empty values. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] value;
  private int hash;

  private Bytes(byte[] value) {
    this.value = value;
  }

  /** Returns a copy of the array's content. Later changes to the array do not affect the copy. */
  public static Bytes copyOf(byte[] value) {
    return value.length == 0 ? EMPTY : new Bytes(value.clone());
  }

  /** Wraps the array without copying it; the caller must not modify it afterwards. */
  public static Bytes wrap(byte[] value) {
    return value.length == 0 ? EMPTY : new Bytes(value);
  }

  /** Returns the UTF-8 encoding of a string. */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the number of bytes. */
  public int size() {
    return value.length;
  }

  /** Returns whether the size is 0. */
  public boolean isEmpty() {
    return value.length == 0;
  }

  /** Returns the byte at {@code index} as an unsigned value from 0 to 255. */
  public int at(int index) {
    return value[index] & 0xff;
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return value.clone();
  }

  /** Returns a read-only view of the bytes, without copying them. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(value).asReadOnlyBuffer();
  }

  /** Copies all bytes into {@code target} at {@code offset}. */
  public void copyTo(byte[] target, int offset) {
    System.arraycopy(value, 0, target, offset, value.length);
  }

  /** Decodes the bytes as UTF-8. Malformed sequences become U+FFFD. */
  public String utf8() {
    return new String(value, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Bytes that && Arrays.equals(value, that.value));
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      hash = Arrays.hashCode(value); // a race computes the same value twice, which is harmless
    }
    return hash;
  }

  @Override
  public String toString() {
    return "Bytes[" + value.length + "]";
  }
}
