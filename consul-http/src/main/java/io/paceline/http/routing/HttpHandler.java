package io.paceline.http.routing;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests of one route. It runs on the server's event loop and must not block. A slow
 * handler completes its stage later, on any thread.
 */
@FunctionalInterface
public interface HttpHandler {
  CompletionStage<HttpReply> handle(HttpCall call);
}
