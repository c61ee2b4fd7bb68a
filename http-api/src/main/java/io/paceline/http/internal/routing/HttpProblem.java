package io.paceline.http.internal.routing;

/**
 * Thrown to reject a request with a plain-text error response. The rejected request has not changed
 * any state.
 */
public final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /** Creates an error with the given status code and response body. */
  public HttpProblem(int status, String message) {
    // Skip the stack trace, because this is an expected error.
    super(message, null, false, false);
    this.status = status;
  }

  /** Returns the error response to send to the client. */
  public HttpReply reply() {
    return HttpReply.text(status, String.valueOf(getMessage()));
  }
}
