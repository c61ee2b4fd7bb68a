package io.paceline.sidecar.http;

import io.paceline.http.internal.routing.HttpReply;

/** The reasons why the server may reject a request before it reaches a handler. */
enum Rejection {
  MALFORMED(400, "malformed HTTP request"),
  HOST_COUNT(400, "a request needs one Host header"), // RFC 9112 section 3.2
  MALFORMED_URL(400, "malformed URL"),
  FOREIGN_HOST(403, "the Host header does not name this agent"),
  FOREIGN_PAGE(403, "POST from web pages is not allowed"),
  BODY_WITHOUT_PERMISSION(
      403, "Permission denied: a change needs the register or operate permission"),
  BODY_TOO_LONG(413, "the body exceeds " + HttpLimits.MAX_BODY_BYTES + " bytes"),
  LINE_TOO_LONG(414, "the request line exceeds " + HttpLimits.MAX_REQUEST_LINE_BYTES + " bytes"),
  TOO_MANY_PARAMETERS(414, "the query exceeds " + HttpLimits.MAX_QUERY_PARAMETERS + " parameters"),
  HEADERS_TOO_LONG(
      431,
      "the headers exceed "
          + HttpLimits.MAX_HEADER_BYTES
          + " bytes, or there are more than "
          + HttpLimits.MAX_HEADERS),
  BODIES_TOO_LONG(503, "too many request bodies at once; try again");

  private final int status;
  private final String message;
  private final String kind;

  Rejection(int status, String message) {
    this.status = status;
    this.message = message;
    this.kind = "request rejected: " + message;
  }

  HttpReply reply() {
    return HttpReply.text(status, message);
  }

  /** Returns the label used to count and log this rejection. */
  String kind() {
    return kind;
  }
}
