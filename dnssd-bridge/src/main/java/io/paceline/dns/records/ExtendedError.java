package io.paceline.dns.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.Freshness;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;

/** An extended DNS error (RFC 8914), which tells clients with EDNS the reason. Immutable. */
public final class ExtendedError {
  /** With the longest question and all other options, a response still fits into 512 bytes. */
  private static final int TEXT_BYTES_MAX = 150;

  private static final int NOT_READY_CODE = 14; // section 4.15
  private static final int NO_REACHABLE_AUTHORITY_CODE = 22; // section 4.23

  /** Section 4.1: an error without a code of its own. */
  public static final ExtendedError OTHER = new ExtendedError(0, "");

  /** Section 4.4. It has no text, which would take the room of records. */
  public static final ExtendedError STALE_ANSWER = new ExtendedError(3, "");

  /** Section 4.21. */
  static final ExtendedError NOT_AUTHORITATIVE = new ExtendedError(20, "");

  /** Section 4.22. */
  public static final ExtendedError NOT_SUPPORTED = new ExtendedError(21, "");

  /** Section 4.23. */
  public static final ExtendedError NO_REACHABLE_AUTHORITY =
      new ExtendedError(NO_REACHABLE_AUTHORITY_CODE, "");

  /** INFO-CODE and EXTRA-TEXT (section 2). Shared, so it must not be changed. */
  public final byte[] data;

  private ExtendedError(int code, String text) {
    ByteBuffer out = ByteBuffer.allocate(Short.BYTES + TEXT_BYTES_MAX).putShort((short) code);
    UTF_8.newEncoder().encode(CharBuffer.wrap(text), out, true); // stops at a whole character
    this.data = Arrays.copyOf(out.array(), out.position());
  }

  /** Returns the error that explains why a catalog that is not current cannot answer. */
  public static ExtendedError of(Freshness freshness) {
    int code = freshness.isStale() ? NO_REACHABLE_AUTHORITY_CODE : NOT_READY_CODE;
    return new ExtendedError(code, freshness.reason());
  }
}
