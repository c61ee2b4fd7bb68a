package io.paceline.common.internal.hash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-256 hashes, which identify a secret or a long text without repeating it. */
public final class Sha256 {
  private Sha256() {}

  /** Returns the hash of the text, as {@code sha256sum} prints it. */
  public static String hex(String text) {
    return hex(ByteBuffer.wrap(text.getBytes(UTF_8)));
  }

  /** Consumes the buffer's remaining bytes, and returns their hash. */
  public static String hex(ByteBuffer bytes) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(bytes);
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
