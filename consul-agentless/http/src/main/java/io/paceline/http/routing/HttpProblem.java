package io.paceline.http.routing;

/** Rejects a request with a plain-text error response. No state has changed. */
public final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /** A rejection with this status, and the sentence as its body. */
  public HttpProblem(int status, String sentence) {
    super(sentence, null, false, false); // an expected error, so no stack trace
    this.status = status;
  }

  /** The response that the client gets. */
  public HttpReply reply() {
    return HttpReply.text(status, String.valueOf(getMessage()));
  }
}
