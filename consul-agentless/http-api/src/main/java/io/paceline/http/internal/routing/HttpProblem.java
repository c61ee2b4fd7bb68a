package io.paceline.http.internal.routing;

import io.paceline.common.internal.concurrent.Futures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Thrown to reject a request with a plain-text error response. The rejected request has not changed
 * any state.
 */
public final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final transient Map<String, String> headers;

  /** Creates an error with the given status code and response body. */
  public HttpProblem(int status, String message) {
    this(status, message, Map.of());
  }

  /** Creates an error whose response also has the given headers. */
  public HttpProblem(int status, String message, Map<String, String> headers) {
    // Skip the stack trace, because this is an expected error.
    super(message, null, false, false);
    this.status = status;
    this.headers = headers;
  }

  /**
   * Turns the failure of a gossip operation into a 503 that names the cause, if the node declined
   * the operation because it is closed or a queue is full. Other failures are passed on.
   */
  public static <T> CompletionStage<T> ifDeclined(Throwable failure) {
    return CompletableFuture.failedStage(
        Futures.unwrap(failure) instanceof IllegalStateException declined
            ? new HttpProblem(503, String.valueOf(declined.getMessage()))
            : failure);
  }

  /** Returns the error response to send to the client. */
  public HttpReply reply() {
    return HttpReply.text(status, String.valueOf(getMessage())).withHeaders(headers);
  }
}
