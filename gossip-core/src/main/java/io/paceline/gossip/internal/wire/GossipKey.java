package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import javax.crypto.spec.SecretKeySpec;

/** An AES key and its JCE key spec. The key material is never printed. */
record GossipKey(Bytes bytes, SecretKeySpec spec) {
  static GossipKey of(Bytes bytes) {
    if (!isSize(bytes.size())) {
      throw new IllegalArgumentException(
          "key (" + bytes.size() + " bytes) must have 16, 24 or 32 bytes");
    }
    return new GossipKey(bytes, new SecretKeySpec(bytes.toByteArray(), "AES"));
  }

  /** Returns whether this is a valid key length for AES-128, AES-192 or AES-256. */
  static boolean isSize(int bytes) {
    return bytes == 16 || bytes == 24 || bytes == 32;
  }

  @Override
  public String toString() {
    return "GossipKey[" + 8 * bytes.size() + " bits]";
  }
}
