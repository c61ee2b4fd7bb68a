package io.paceline.http.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Brings the target of a request into origin form (RFC 9112 section 3.2). */
final class RequestTarget {
  private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?#]*)");

  private RequestTarget() {}

  /**
   * The authority of an absolute target replaces the {@code Host} header, as section 3.2.2
   * requires. Repeated slashes at the start, from a base URL that ends with one, count as one.
   */
  static void normalize(HttpRequest request) {
    String target = request.uri();
    Matcher absolute = ABSOLUTE.matcher(target);
    if (absolute.lookingAt()) {
      request.headers().set(HttpHeaderNames.HOST, absolute.group(1));
      target = "/" + target.substring(absolute.end());
    }
    int start = 0;
    while (target.startsWith("//", start)) {
      start++;
    }
    request.setUri(target.substring(start));
  }
}
