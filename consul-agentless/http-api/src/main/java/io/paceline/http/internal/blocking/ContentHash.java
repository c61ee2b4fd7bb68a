package io.paceline.http.internal.blocking;

import io.paceline.catalog.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes the hash that identifies a response's content (Consul: {@code ContentHash}). */
public final class ContentHash {
  public static final String HEADER = "X-Consul-ContentHash";

  private ContentHash() {}

  /** Returns the first 64 bits of the content's SHA-256 hash, in hexadecimal. */
  public static String of(Bytes content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(content.asByteBuffer());
      return HexFormat.of().formatHex(digest.digest(), 0, Long.BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
