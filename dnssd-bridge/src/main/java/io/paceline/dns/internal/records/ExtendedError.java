package io.paceline.dns.internal.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.Freshness;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;

/** An extended DNS error (RFC 8914), which gives EDNS clients more detail. Immutable. */
public final class ExtendedError {
  /**
   * The maximum text length, chosen so that a response with the longest question and all options
   * still fits in 512 bytes.
   */
  private static final int MAX_TEXT_BYTES = 150;

  private static final int NOT_READY_CODE = 14; // section 4.15
  private static final int NO_REACHABLE_AUTHORITY_CODE = 22; // section 4.23

  /** "Other" (section 4.1), for errors that have no specific code. */
  public static final ExtendedError OTHER = new ExtendedError(0, "");

  /** "Stale Answer" (section 4.4). It has no text, to leave more space for records. */
  public static final ExtendedError STALE_ANSWER = new ExtendedError(3, "");

  /** "Not Authoritative" (section 4.21). */
  static final ExtendedError NOT_AUTHORITATIVE = new ExtendedError(20, "");

  /** "Not Supported" (section 4.22). */
  public static final ExtendedError NOT_SUPPORTED = new ExtendedError(21, "");

  /** "No Reachable Authority" (section 4.23). */
  public static final ExtendedError NO_REACHABLE_AUTHORITY =
      new ExtendedError(NO_REACHABLE_AUTHORITY_CODE, "");

  /** INFO-CODE and EXTRA-TEXT (section 2). The array is shared, so it must not be changed. */
  public final byte[] data;

  private ExtendedError(int code, String text) {
    ByteBuffer out = ByteBuffer.allocate(Short.BYTES + MAX_TEXT_BYTES).putShort((short) code);
    // Truncates at a character boundary.
    UTF_8.newEncoder().encode(CharBuffer.wrap(text), out, true);
    this.data = Arrays.copyOf(out.array(), out.position());
  }

  /** Returns the error that explains why a stale or incomplete catalog cannot answer. */
  public static ExtendedError of(Freshness freshness) {
    int code = freshness.isStale() ? NO_REACHABLE_AUTHORITY_CODE : NOT_READY_CODE;
    return new ExtendedError(code, freshness.reason());
  }
}
