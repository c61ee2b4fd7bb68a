package io.paceline.gossip.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A lookup table of a decoder's field names. It maps bytes to a canonical {@link String}, so that a
 * decoder can {@code switch} on a map key without allocating. Immutable.
 */
public final class FieldNames {
  /** The value returned for an unknown field name. */
  public static final String UNKNOWN = "";

  private final byte[][] keys;
  private final String[] names;

  private FieldNames(int capacity) {
    keys = new byte[capacity][];
    names = new String[capacity];
    Arrays.fill(names, UNKNOWN);
  }

  public static FieldNames of(String... names) {
    // Keep the table at most a quarter full, so that a miss takes only one or two probes.
    FieldNames table = new FieldNames(Integer.highestOneBit(Math.max(1, names.length)) * 8);
    for (String name : names) {
      table.add(name);
    }
    return table;
  }

  private void add(String name) {
    byte[] key = name.getBytes(StandardCharsets.UTF_8);
    int slot = slotOf(key, 0, key.length);
    keys[slot] = key;
    names[slot] = name;
  }

  /** Returns the known name with these bytes, or {@link #UNKNOWN}. */
  String find(byte[] bytes, int offset, int length) {
    return names[slotOf(bytes, offset, length)];
  }

  /** Returns the slot of the name, or the empty one where it would go. */
  private int slotOf(byte[] bytes, int offset, int length) {
    int hash = length;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + bytes[i];
    }
    int slot = (hash ^ (hash >>> 15)) & (keys.length - 1);
    while (keys[slot] != null
        && !Arrays.equals(keys[slot], 0, keys[slot].length, bytes, offset, offset + length)) {
      slot = (slot + 1) & (keys.length - 1);
    }
    return slot;
  }
}
