package io.paceline.http.internal.registration;

import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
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
