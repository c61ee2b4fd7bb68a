package io.paceline.http.internal.blocking;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.hash.Sha256;

/** Computes the hash that identifies a response's content (Consul: {@code ContentHash}). */
public final class ContentHash {
  public static final String HEADER = "X-Consul-ContentHash";

  private ContentHash() {}

  /** Returns the first 64 bits of the content's SHA-256 hash, in hexadecimal. */
  public static String of(Bytes content) {
    return Sha256.hex(content.asByteBuffer()).substring(0, 2 * Long.BYTES);
  }
}
