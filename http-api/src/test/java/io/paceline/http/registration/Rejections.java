package io.paceline.http.registration;

import io.paceline.http.TestAgent;
import io.paceline.http.access.Permission;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import java.util.concurrent.CompletableFuture;

/** Captures the error response that a client receives when its request cannot be parsed. */
final class Rejections {
  private Rejections() {}

  static HttpReply of(Runnable reading) {
    Router router =
        Router.builder()
            .put(
                "/a",
                Permission.REGISTER,
                call -> {
                  reading.run();
                  return CompletableFuture.completedStage(HttpReply.empty());
                })
            .build();
    return router.handle(TestAgent.call("PUT", "/a", "")).toCompletableFuture().join();
  }
}
