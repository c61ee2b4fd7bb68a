package io.paceline.http.internal.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.health.HealthApi;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WatchersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static void query(Watchers watchers, String query, CompletableFuture<HttpReply> reply) {
    var _ = watchers.tracking(call -> reply).handle(TestAgent.call("GET", "/read?" + query, ""));
  }

  private static CompletableFuture<HttpReply> atOnce() {
    return CompletableFuture.completedFuture(HttpReply.empty());
  }

  @Test
  @Promise("S6")
  void a_watcher_is_behind_from_a_response_until_its_next_query_is_held() {
    Watchers watchers = new Watchers(Duration.ofHours(1));
    CompletableFuture<HttpReply> held = new CompletableFuture<>();
    query(watchers, "watcher=a", held);
    query(watchers, "index=1", atOnce());
    assertThat(watchers.caughtUp()).isDone();

    held.complete(HttpReply.empty());
    CompletableFuture<Void> caughtUp = watchers.caughtUp();
    query(watchers, "watcher=a", atOnce());
    query(watchers, "watcher=b", new CompletableFuture<>());
    assertThat(caughtUp).isNotDone();

    query(watchers, "watcher=a", new CompletableFuture<>());
    assertThat(caughtUp).succeedsWithin(TIMEOUT);
  }

  @Test
  void a_watcher_is_behind_while_its_response_waits_for_an_acl_decision() {
    try (TestAgent agent = new TestAgent("a")) {
      Watchers watchers = new Watchers(Duration.ofHours(1));
      BlockingQueries queries = new BlockingQueries(agent.node.catalog(), Runnable::run);
      CompletableFuture<HttpReply> unfiltered = new CompletableFuture<>();
      Router.Wrapper undecided =
          (path, right, read) ->
              call ->
                  read.handle(call)
                      .thenAccept(unfiltered::complete)
                      .thenCompose(made -> new CompletableFuture<HttpReply>());
      Router router =
          Router.builder()
              .wrapped(undecided, new HealthApi(agent.local, queries, watchers)::addTo)
              .build();
      assertThat(agent.node.catalog().ready()).succeedsWithin(TIMEOUT);

      var _ = router.handle(TestAgent.call("GET", "/v1/health/service/web?watcher=a", ""));

      assertThat(unfiltered).succeedsWithin(TIMEOUT);
      assertThat(watchers.caughtUp()).isNotDone();

      query(watchers, "watcher=a", new CompletableFuture<>());
      assertThat(watchers.caughtUp()).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void the_wait_for_a_watcher_that_sends_no_further_query_times_out() {
    Watchers watchers = new Watchers(Duration.ofMillis(1));

    query(watchers, "watcher=a", atOnce());

    assertThat(watchers.caughtUp()).succeedsWithin(TIMEOUT);
  }

  @Test
  void a_drain_waits_for_the_receivers_of_the_catalog() {
    try (TestAgent agent = new TestAgent("a")) {
      CompletableFuture<Void> asked = new CompletableFuture<>();
      CompletableFuture<Void> received = new CompletableFuture<>();
      agent.registry().registerAsync(ServiceInstance.builder("web").port(80).build()).join();
      agent
          .node
          .catalog()
          .addReceiver(
              () -> {
                asked.complete(null);
                return received;
              });

      CompletableFuture<?> drained = agent.registry().drain("web", Duration.ofSeconds(30));

      assertThat(asked).succeedsWithin(TIMEOUT);
      assertThat(drained).isNotDone();
      received.complete(null);
      assertThat(drained).succeedsWithin(TIMEOUT);
    }
  }
}
