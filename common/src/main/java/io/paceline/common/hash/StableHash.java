package io.paceline.common.hash;

import java.nio.charset.StandardCharsets;

/** Hashes that are the same in every process and every version; they are part of the protocol. */
public final class StableHash {
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private StableHash() {}

  /** Returns the FNV-1a hash of the UTF-8 bytes, mixed to spread out similar names. */
  public static long of(String name) {
    long hash = FNV_BASIS;
    for (int i = 0; i < name.length(); i++) { // ASCII needs no encoding, and so no allocation
      if (name.charAt(i) > 0x7f) {
        return of(name.getBytes(StandardCharsets.UTF_8));
      }
      hash = (hash ^ name.charAt(i)) * FNV_PRIME;
    }
    return mix(hash);
  }

  /** Like {@link #of(String)}, for arbitrary bytes. */
  public static long of(byte[] bytes) {
    long hash = FNV_BASIS;
    for (byte b : bytes) {
      hash = (hash ^ (b & 0xff)) * FNV_PRIME;
    }
    return mix(hash);
  }

  /** Folds a number into a hash; the order of the numbers matters. */
  public static long with(long hash, long number) {
    return mix(hash * FNV_PRIME + number);
  }

  /**
   * The finalizer of MurmurHash3: each bit of the input flips each bit of the output with
   * probability 1/2.
   */
  public static long mix(long value) {
    long x = value;
    x = (x ^ (x >>> 33)) * 0xff51afd7ed558ccdL;
    x = (x ^ (x >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return x ^ (x >>> 33);
  }
}
