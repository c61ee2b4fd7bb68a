package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.hash.Sha256;
import java.util.Base64;

/** Computes fingerprints that identify gossip keys in logs and tables without revealing them. */
public final class KeyFingerprint {
  private static final int DIGITS = 12;

  private KeyFingerprint() {}

  /** Returns the first 12 hex digits of the SHA-256 hash of the base64-encoded key. */
  public static String of(Bytes key) {
    return ofBase64(Base64.getEncoder().encodeToString(key.toByteArray()));
  }

  /**
   * Returns the fingerprint of a base64-encoded key reported by a peer. The text is not validated.
   */
  public static String ofBase64(String key) {
    return Sha256.hex(key).substring(0, DIGITS);
  }

  /** Returns the fingerprint of a keyring, which depends on both its keys and their order. */
  public static String of(Keyring ring) {
    return Sha256.hex(KeyringFile.format(ring));
  }
}
