package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LivenessApiTest {
  @Test
  void healthz_names_a_stuck_thread_gives_it_one_task_and_recovers_with_it() {
    CompletableFuture<Void> task = new CompletableFuture<>();
    AtomicInteger tasks = new AtomicInteger();
    Supplier<CompletableFuture<?>> checks =
        () -> {
          tasks.incrementAndGet();
          return task;
        };
    Router.Builder routes = Router.builder();
    new LivenessApi(Map.of("gossip", () -> Futures.DONE, "checks", checks), Duration.ZERO)
        .addTo(routes);
    Router router = routes.build();

    assertThat(healthz(router).status()).isEqualTo(503);
    assertThat(healthz(router).body().utf8()).isEqualTo("the thread for checks is stuck\n");
    assertThat(tasks).hasValue(1);

    task.complete(null);
    assertThat(healthz(router).status()).isEqualTo(200);
  }

  private static HttpReply healthz(Router router) {
    HttpCall call = HttpCall.of("GET", "/healthz", "", Map.of(), Bytes.EMPTY);
    return router.handle(call).toCompletableFuture().join();
  }
}
