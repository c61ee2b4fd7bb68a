package io.paceline.gossip.wire;

import java.util.Arrays;

/**
 * Compresses with {@link Lzw}, into exactly the bytes that Go's encoder makes. Reusable; not
 * thread-safe.
 */
final class LzwEncoder {
  private static final int CODE_MASK = Lzw.CODES - 1;

  /** The counter at which the table is cleared. */
  private static final int COUNTER_MAX = Lzw.CODES - 1;

  /**
   * Known strings: code of all but the last byte (12 bits), last byte (8), code of the string (12).
   * An empty slot is 0, which no string has, because codes of strings are above 0.
   */
  private int[] table = {};

  /** Only so much of the table is used and cleared: the whole is 64 kB, and a ping needs 1 kB. */
  private int tableBits;

  private int counter;
  private int width;

  private byte[] out = {};
  private int size;
  private int bits;
  private int bitCount;

  byte[] encode(byte[] plain, int offset, int length) {
    out = new byte[length / 2 + 16];
    size = 0;
    bits = 0;
    bitCount = 0;
    width = Lzw.WIDTH_MIN;
    sizeTable(length);
    clear();
    if (length > 0) {
      appendAll(plain, offset, offset + length);
    }
    put(Lzw.END);
    if (bitCount > 0) {
      write(bits);
    }
    byte[] compressed = Arrays.copyOf(out, size);
    out = new byte[0]; // hold no large array longer than needed
    return compressed;
  }

  /** Each byte adds at most one string, and the table stays at most a quarter full. */
  private void sizeTable(int length) {
    tableBits = 2 + Integer.SIZE - Integer.numberOfLeadingZeros(Math.min(length, COUNTER_MAX));
    if (table.length < 1 << tableBits) {
      table = new int[1 << tableBits];
    }
  }

  private void appendAll(byte[] plain, int from, int to) {
    int code = plain[from] & 0xff;
    for (int i = from + 1; i < to; i++) {
      int next = plain[i] & 0xff;
      int slot = find(code, next);
      if (table[slot] != 0) {
        code = table[slot] & CODE_MASK;
        continue;
      }
      put(code);
      if (count()) {
        table[slot] = (((code << 8) | next) << Lzw.WIDTH_MAX) | counter;
      }
      code = next;
    }
    put(code);
    count();
  }

  /** The slot of the string that extends the code's by a byte, or the empty one where it goes. */
  private int find(int code, int next) {
    int key = (code << 8) | next;
    int slot = (key * 0x9E3779B1) >>> (Integer.SIZE - tableBits);
    while (table[slot] != 0 && table[slot] >>> Lzw.WIDTH_MAX != key) {
      slot = (slot + 1) & ((1 << tableBits) - 1);
    }
    return slot;
  }

  /** Counts one code; false if that cleared the table, so that the string gets no number. */
  private boolean count() {
    counter++;
    if (counter == 1 << width) {
      width++;
    }
    if (counter == COUNTER_MAX) {
      clear();
      return false;
    }
    return true;
  }

  /** The command itself still goes out in the old width. */
  private void clear() {
    put(Lzw.CLEAR);
    width = Lzw.WIDTH_MIN;
    counter = Lzw.END;
    Arrays.fill(table, 0, 1 << tableBits, 0);
  }

  private void put(int code) {
    bits |= code << bitCount;
    bitCount += width;
    while (bitCount >= 8) {
      write(bits);
      bits >>>= 8;
      bitCount -= 8;
    }
  }

  private void write(int value) {
    if (size == out.length) {
      out = Arrays.copyOf(out, 2 * out.length);
    }
    out[size++] = (byte) value;
  }
}
