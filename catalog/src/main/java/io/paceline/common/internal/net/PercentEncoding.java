package io.paceline.common.internal.net;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Percent-encoding for the parts of a URL (RFC 3986). */
public final class PercentEncoding {
  private PercentEncoding() {}

  /** Encodes one path segment, query name or query value. */
  public static String escape(String text) {
    // URLEncoder is meant for forms, in which a space becomes a plus sign.
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
