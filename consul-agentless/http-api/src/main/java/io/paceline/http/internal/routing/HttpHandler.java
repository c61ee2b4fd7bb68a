package io.paceline.http.internal.routing;

import java.util.concurrent.CompletionStage;

/**
 * Handles requests for a route. Handlers run on the server's event loop and must not block. For
 * slow work, return a stage and complete it later from any thread.
 */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles one request. To reject the request, either throw an {@link HttpProblem} or fail the
   * returned stage with one.
   */
  CompletionStage<HttpReply> handle(HttpCall call);
}
