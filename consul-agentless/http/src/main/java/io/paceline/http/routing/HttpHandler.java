package io.paceline.http.routing;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of one route. It runs on the server's event loop and must not block. A slow
 * handler completes its stage later, on any thread.
 */
@FunctionalInterface
public interface HttpHandler {
  /**
   * Handles one request. To reject the request, either throw an {@link HttpProblem} or fail the
   * returned stage with one.
   */
  CompletionStage<HttpReply> handle(HttpCall call);
}
