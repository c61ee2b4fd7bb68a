package io.paceline.gossip.internal.wire;

import io.paceline.catalog.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;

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
    return sha256(key).substring(0, DIGITS);
  }

  /** Returns the fingerprint of a keyring, which depends on both its keys and their order. */
  public static String of(Keyring ring) {
    return sha256(KeyringFile.format(ring));
  }

  private static String sha256(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
