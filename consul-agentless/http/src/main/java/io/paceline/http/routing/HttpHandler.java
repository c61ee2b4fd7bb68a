package io.paceline.http.routing;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of one route. It runs on the server's event loop and must not block. A slow
 * handler completes its stage later, on any thread.
 */
@FunctionalInterface
public interface HttpHandler {
  /** Answers one request. It may throw, or fail with, an {@link HttpProblem}. */
  CompletionStage<HttpReply> handle(HttpCall call);
}
